// The actions about containers that exist: their table and how they are decoded.
#include <algorithm>
#include <array>

#include "agent/actions/action_decoders.hpp"
#include "base/json_path.hpp"
#include "base/limits.hpp"
#include "base/text.hpp"
#include "base/words.hpp"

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
  const auto* const entry = std::ranges::find_if(
      container_actions, [&](const ContainerEntry& candidate) { return candidate.name == name; });
  return entry == container_actions.end() ? nullptr : entry;
}

/// What Docker says of a container's state.
constexpr std::array<std::string_view, 7> states{"created",  "running", "paused", "restarting",
                                                 "removing", "exited",  "dead"};

std::vector<std::string> read_wanted_labels(const JsonReader& select) {
  const json* given = select.any("label");
  std::vector<std::string> labels;
  if (given != nullptr && given->is_string()) labels.push_back(given->get<std::string>());
  if (given != nullptr && given->is_array()) labels = select.strings("label", most_labels);
  // "=web" would be a label without a name, and an empty list would select every container.
  const bool named = std::ranges::none_of(
      labels, [](const std::string& label) { return label.empty() || label.front() == '='; });
  select.check(named && !labels.empty(), "label",
               R"(a label, as "app=web" or "app", or a list of labels)");
  return labels;
}

ContainerSelection read_selection(const JsonReader& request) {
  const JsonReader select = request.object("select");
  select.only({"label", "template", "hostname", "name", "state"});
  ContainerSelection selection;
  selection.labels = read_wanted_labels(select);
  for (const auto& [key, into] :
       {std::pair("template", &selection.template_name), std::pair("hostname", &selection.hostname),
        std::pair("name", &selection.name), std::pair("state", &selection.state)}) {
    select.read(key, *into);
    select.check(!into->empty(), key, "left out or some text");
  }
  select.check(
      is_alphanumeric(selection.name, "_.-*?") && selection.name.size() <= longest_reference,
      "name", "a container's name, in which * and ? are wildcards");
  if (!selection.state.empty() && !std::ranges::contains(states, selection.state))
    select.expect(false, "state", suggest(selection.state, {states.begin(), states.end()}));
  if (selection == ContainerSelection())
    request.refuse("select",
                   "is empty, expected at least one of label, template, hostname, name, state");
  return selection;
}

/// Which containers are meant: by one of id, ids and select.
void read_containers(const JsonReader& request, ContainerAction& action) {
  auto id = request.string("id");
  action.ids = request.strings("ids", limits::ids_per_request);
  const bool has_ids = request.has("ids");
  if (id && has_ids) request.fail(bad_field("ids", "id and ids cannot be used together"));
  if (request.has("select")) {
    if (id || has_ids) request.refuse("select", "cannot be used with id or ids");
    action.select = read_selection(request);
  }
  request.require(id || has_ids || action.select, "id",
                  "a container's id, unique id prefix or name");
  action.several = !id;
  if (id) action.ids.push_back(*std::move(id));
  for (const std::string& item : action.ids) {
    if (!item.empty() && item.size() <= longest_reference) continue;
    request.refuse(action.several ? "ids" : "id",
                   std::string("must be a container's id, unique id prefix or name, got ") +
                       (item.empty() ? "an empty string" : "a string of over 512 bytes"));
  }
}

}  // namespace

Action decode_container(const JsonReader& request, std::string_view operation) {
  const ContainerEntry& entry = *find_container_entry(operation);
  std::vector<std::string_view> keys(common_keys.begin(), common_keys.end());
  keys.insert(keys.end(), entry.options.begin(), entry.options.end());
  request.only(keys);
  ContainerAction action;
  action.operation = entry.operation;
  read_containers(request, action);
  // These two keep a selection from doing more than is meant. Beside ids they would have no effect.
  request.read("expect", action.expect, 1, limits::ids_per_request);
  request.read("dry_run", action.dry_run);
  if (!action.select && (action.expect || action.dry_run))
    request.refuse(action.expect ? "expect" : "dry_run",
                   "needs select, which this request does not have");
  request.read("timeout", action.timeout, 0, limits::longest_grace.count());
  action.signal = request.string("signal");
  request.read("force", action.force);
  request.read("volumes", action.volumes);
  return action;
}

std::string_view action_name(ContainerOperation operation) {
  return std::ranges::find_if(
             container_actions,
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
  const json& value = member_at(inspection, {"Config", "StopTimeout"});
  if (!value.is_number_integer()) return default_grace;
  const auto seconds = value.get<std::int64_t>();
  // Docker waits for ever when it is negative.
  if (seconds < 0 || seconds > limits::longest_grace.count()) return limits::longest_grace;
  return std::chrono::seconds(seconds);
}

}  // namespace dockherd::agent
