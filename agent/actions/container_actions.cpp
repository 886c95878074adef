// The actions about containers that exist: their table and how they are decoded.
#include <algorithm>
#include <array>

#include "agent/actions/action_decoders.hpp"
#include "base/limits.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t longest_reference = 512;
constexpr std::size_t most_labels = 64;  // In one selection.

using Keys = std::span<const std::string_view>;

struct ContainerEntry {
  std::string_view name;
  ContainerOperation operation;
  Keys options;  // Keys that a request may have besides common_keys.
};

constexpr std::array<std::string_view, 6> common_keys{"action", "id",     "ids",
                                                      "select", "expect", "dry_run"};
constexpr std::array<std::string_view, 2> stop_options{"timeout", "signal"};
constexpr std::array<std::string_view, 1> kill_options{"signal"};
constexpr std::array<std::string_view, 2> remove_options{"force", "volumes"};
constexpr std::array<std::string_view, 3> shutdown_options{"timeout", "signal", "volumes"};

constexpr std::array<ContainerEntry, 9> container_actions{{
    {"start-container", ContainerOperation::start, {}},
    {"stop-container", ContainerOperation::stop, stop_options},
    {"restart-container", ContainerOperation::restart, stop_options},
    {"kill-container", ContainerOperation::kill, kill_options},
    {"pause-container", ContainerOperation::pause, {}},
    {"unpause-container", ContainerOperation::unpause, {}},
    {"inspect-container", ContainerOperation::inspect, {}},
    {"delete-container", ContainerOperation::remove, remove_options},
    {"shutdown-container", ContainerOperation::shutdown, shutdown_options},
}};

const ContainerEntry* find_container_entry(std::string_view name) {
  const auto* const entry =
      std::find_if(container_actions.begin(), container_actions.end(),
                   [&](const ContainerEntry& candidate) { return candidate.name == name; });
  return entry == container_actions.end() ? nullptr : entry;
}

Result<void> read_container_options(const JsonReader& request, ContainerAction& action) {
  DOCKHERD_READ(timeout, request.integer("timeout", 0, limits::longest_grace.count()));
  DOCKHERD_READ(signal, request.string("signal"));
  DOCKHERD_READ(force, request.boolean("force"));
  DOCKHERD_READ(volumes, request.boolean("volumes"));
  if (timeout) action.timeout = static_cast<std::uint32_t>(*timeout);
  action.signal = std::move(signal);
  action.force = force.value_or(false);
  action.volumes = volumes.value_or(false);
  return {};
}

/// What Docker says of a container's state.
constexpr std::array<std::string_view, 7> states{"created",  "running", "paused", "restarting",
                                                 "removing", "exited",  "dead"};

bool may_be_in_name_pattern(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
         std::string_view("_.-*?").find(c) != std::string_view::npos;
}

Error odd_text(std::string_view key, const std::string& expected, const std::string& text) {
  const std::string field = "select." + std::string(key);
  return Error(errc::bad_request,
               field + " must be " + expected + ", got " + quote_json(shortened(text, 200)))
      .at_field(field);
}

Result<std::vector<std::string>> read_wanted_labels(const JsonReader& select) {
  const json* given = select.any("label");
  if (given == nullptr) return std::vector<std::string>();
  std::vector<std::string> labels;
  if (given->is_string()) {
    labels.push_back(given->get<std::string>());
  } else if (given->is_array()) {
    DOCKHERD_READ(several, select.strings("label", most_labels));
    labels = std::move(*several);
  }
  // "=web" would be a label without a name, and an empty list would select every container.
  const bool named = std::none_of(labels.begin(), labels.end(), [](const std::string& label) {
    return label.empty() || label.front() == '=';
  });
  if (labels.empty() || !named) {
    return select.wrong("label", "a label, as \"app=web\" or \"app\", or a list of labels");
  }
  return labels;
}

Result<ContainerSelection> read_selection(const json& object) {
  DOCKHERD_READ(select, JsonReader::of(object, "select."));
  if (auto known = select.only({"label", "template", "hostname", "name", "state"}); !known) {
    return known.error();
  }
  ContainerSelection selection;
  DOCKHERD_READ(labels, read_wanted_labels(select));
  selection.labels = std::move(labels);
  for (const auto& [key, into] :
       {std::pair("template", &selection.template_name), std::pair("hostname", &selection.hostname),
        std::pair("name", &selection.name), std::pair("state", &selection.state)}) {
    DOCKHERD_READ(text, select.string(key));
    if (text && text->empty()) return odd_text(key, "left out or some text", *text);
    *into = std::move(text).value_or("");
  }
  const std::string& name = selection.name;
  if (!std::all_of(name.begin(), name.end(), may_be_in_name_pattern) ||
      name.size() > longest_reference) {
    return odd_text("name", "a container's name, in which * and ? stand for other letters", name);
  }
  const std::string& state = selection.state;
  if (!state.empty() && std::find(states.begin(), states.end(), state) == states.end()) {
    return odd_text("state", suggest(state, {states.begin(), states.end()}), state);
  }
  if (selection == ContainerSelection()) {
    return Error(errc::bad_request,
                 "select is empty, expected at least one of label, template, hostname, name, state")
        .at_field("select");
  }
  return selection;
}

/// Which containers are meant: by one of id, ids and select.
Result<void> read_containers(const JsonReader& request, ContainerAction& action) {
  DOCKHERD_READ(id, request.string("id"));
  DOCKHERD_READ(ids, request.strings("ids", limits::ids_per_request));
  DOCKHERD_READ(select, request.object("select"));
  if (id && ids) {
    return Error(errc::bad_request, "id and ids exclude each other").at_field("ids");
  }
  if (select != nullptr && (id || ids)) {
    return Error(errc::bad_request, "select excludes id and ids").at_field("select");
  }
  if (select != nullptr) {
    DOCKHERD_READ(selection, read_selection(*select));
    action.select = std::move(selection);
  } else if (!id && !ids) {
    return missing_field("id", "a container's id, unique id prefix or name");
  }
  action.several = !id;
  if (id) action.ids.push_back(std::move(*id));
  if (ids) action.ids = std::move(*ids);
  const std::string_view field = action.several ? "ids" : "id";
  for (const std::string& item : action.ids) {
    if (!item.empty() && item.size() <= longest_reference) continue;
    return Error(errc::bad_request,
                 std::string(field) + " must be a container's id, unique id prefix or name, got " +
                     (item.empty() ? "an empty string" : "a string of over 512 bytes"))
        .at_field(std::string(field));
  }
  return {};
}

/// Reads `expect` and `dry_run`, which keep a selection from doing more than is meant. Beside ids
/// they would have no effect, so they are refused there.
Result<void> read_caution(const JsonReader& request, ContainerAction& action) {
  DOCKHERD_READ(expect, request.integer("expect", 1, limits::ids_per_request));
  DOCKHERD_READ(dry_run, request.boolean("dry_run"));
  if (expect) action.expect = static_cast<std::uint32_t>(*expect);
  action.dry_run = dry_run.value_or(false);
  if (action.select || (!action.expect && !action.dry_run)) return {};
  const std::string field = action.expect ? "expect" : "dry_run";
  return Error(errc::bad_request, field + " needs select, which this request does not have")
      .at_field(field);
}

}  // namespace

Result<Action> decode_container(const JsonReader& request, std::string_view operation) {
  const ContainerEntry& entry = *find_container_entry(operation);
  std::vector<std::string_view> keys(common_keys.begin(), common_keys.end());
  keys.insert(keys.end(), entry.options.begin(), entry.options.end());
  if (auto known = request.only(keys); !known) return known.error();
  ContainerAction action;
  action.operation = entry.operation;
  if (auto containers = read_containers(request, action); !containers) return containers.error();
  if (auto caution = read_caution(request, action); !caution) return caution.error();
  if (auto options = read_container_options(request, action); !options) return options.error();
  return Action(std::move(action));
}

std::string_view action_name(ContainerOperation operation) {
  return std::find_if(container_actions.begin(), container_actions.end(),
                      [&](const ContainerEntry& entry) { return entry.operation == operation; })
      ->name;
}

bool is_container_action(std::string_view name) {
  return find_container_entry(name) != nullptr;
}

bool has_grace(ContainerOperation operation) {
  return operation == ContainerOperation::stop || operation == ContainerOperation::restart ||
         operation == ContainerOperation::shutdown;
}

bool changes_container(ContainerOperation operation) {
  return operation != ContainerOperation::inspect;
}

std::chrono::seconds extra_time(const ContainerAction& action, std::chrono::seconds stop_timeout) {
  if (!has_grace(action.operation)) return std::chrono::seconds(0);
  return action.timeout ? std::chrono::seconds(*action.timeout) : stop_timeout;
}

std::chrono::seconds stop_timeout_of(const json& inspection) {
  const json* config = find_member(inspection, "Config");
  const json* value = config == nullptr ? nullptr : find_member(*config, "StopTimeout");
  if (value == nullptr || !value->is_number_integer()) return default_grace;
  const auto seconds = value->get<std::int64_t>();
  // Docker waits for ever when it is negative.
  if (seconds < 0 || seconds > limits::longest_grace.count()) return limits::longest_grace;
  return std::chrono::seconds(seconds);
}

}  // namespace dockherd::agent
