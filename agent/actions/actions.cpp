#include "agent/actions/actions.hpp"

#include <algorithm>
#include <array>

#include "agent/actions/action_decoders.hpp"
#include "agent/actions/action_user.hpp"
#include "agent/actions/key_labels.hpp"
#include "base/limits.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

namespace {

Result<Action> decode_create(const JsonReader& request, std::string_view operation) {
  const bool raw = operation == "create-raw-container";
  const auto known = raw ? request.only({"action", "body", "name", "instances", "start", "headers",
                                         "key", "dry_run"})
                         : request.only({"action", "template", "image",   "body",    "instances",
                                         "name",   "start",    "headers", "env",     "cmd",
                                         "labels", "key",      "dry_run", "ports",   "volumes",
                                         "memory", "cpus",     "restart", "network", "host"});
  if (!known) return known.error();
  CreateAction action;
  DOCKHERD_READ(template_name, request.string("template"));
  DOCKHERD_READ(body, request.object("body"));
  DOCKHERD_READ(instances, request.integer("instances", 1, limits::instances));
  DOCKHERD_READ(start, request.boolean("start"));
  DOCKHERD_READ(dry_run, request.boolean("dry_run"));
  DOCKHERD_READ(headers, read_headers(request));
  DOCKHERD_READ(key, request.string("key"));
  DOCKHERD_READ(overrides, read_overrides(request));
  if (template_name && body != nullptr) {
    return Error(errc::bad_request, "template and body exclude each other").at_field("body");
  }
  if (raw && body == nullptr) return missing_field("body", "Docker's create body as an object");
  if (!template_name && body == nullptr && !overrides.image) {
    return missing_field("template", "a template, an image or a body to create from");
  }
  action.raw = raw;
  action.template_name = template_name.value_or("");
  if (body != nullptr) action.body = *body;
  action.overrides = std::move(overrides);
  if (instances) action.instances = static_cast<std::uint32_t>(*instances);
  action.start = start.value_or(false);
  action.dry_run = dry_run.value_or(false);
  action.headers = std::move(headers);
  if (key) {
    if (auto checked = check_key(*key, "key"); !checked) return checked.error();
    action.key = std::move(*key);
  }
  return Action(std::move(action));
}

Result<std::string> read_filters(const JsonReader& request) {
  const json* filters = request.any("filters");
  if (filters == nullptr) return std::string();
  if (filters->is_object()) return dump_json(*filters);
  if (!filters->is_string()) {
    return request.wrong("filters", "Docker's filters, as in {\"label\": [\"app=web\"]}");
  }
  const auto parsed = parse_json(filters->get_ref<const std::string&>());
  if (!parsed || !parsed->is_object()) {
    return request.wrong("filters", "an object of Docker's filters, or one as text");
  }
  return dump_json(*parsed);
}

Result<Action> decode_list(const JsonReader& request, std::string_view operation) {
  if (auto known = request.only({"action", "all", "hostname", "filters", "shape"}); !known) {
    return known.error();
  }
  ListAction action;
  action.images = operation == "list-images";
  DOCKHERD_READ(all, request.boolean("all"));
  DOCKHERD_READ(hostname, request.string("hostname"));
  DOCKHERD_READ(filters, read_filters(request));
  DOCKHERD_READ(shape, request.string("shape"));
  DOCKHERD_READ(known, request.string("known"));  // Refused above, unless an agent asks.
  if (shape && *shape != "flat" && *shape != "nodes" && *shape != "both") {
    return Error(errc::bad_request,
                 "shape must be \"flat\", \"nodes\" or \"both\", got " + quote_json(*shape))
        .at_field("shape");
  }
  action.all = all.value_or(false);
  if (action.all && hostname) {
    return Error(errc::bad_request, "all and hostname exclude each other").at_field("hostname");
  }
  action.hostname = std::move(hostname);
  action.filters = std::move(filters);
  action.known = std::move(known);
  if (shape && *shape == "flat") action.shape = ListShape::flat;
  if (shape && *shape == "nodes") action.shape = ListShape::nodes;
  return Action(std::move(action));
}

Result<Action> decode_list_nodes(const JsonReader& request, std::string_view) {
  if (auto known = request.only({"action", "all"}); !known) return known.error();
  return Action(ListNodesAction{});
}

/// An action without fields.
template <typename Plain>
Result<Action> decode_plain(const JsonReader& request, std::string_view) {
  if (auto known = request.only({"action"}); !known) return known.error();
  return Action(Plain());
}

Result<Action> decode_cordon(const JsonReader& request, std::string_view operation) {
  if (auto known = request.only({"action", "hostname"}); !known) return known.error();
  DOCKHERD_READ(hostname, request.string("hostname"));
  CordonAction action;
  action.schedulable = operation == "uncordon" || operation == "register";
  action.hostname = std::move(hostname);
  return Action(std::move(action));
}

Result<Action> decode_forget(const JsonReader& request, std::string_view) {
  if (auto known = request.only({"action", "hostname"}); !known) return known.error();
  DOCKHERD_READ(hostname, request.string("hostname"));
  if (!hostname) return missing_field("hostname", "the name of a lost host");
  return Action(ForgetAction{std::move(*hostname)});
}

constexpr std::array client_table{
    ActionEntry{"create-container", decode_create},
    ActionEntry{"create-raw-container", decode_create},
    ActionEntry{"start-container", decode_container},
    ActionEntry{"stop-container", decode_container},
    ActionEntry{"restart-container", decode_container},
    ActionEntry{"kill-container", decode_container},
    ActionEntry{"pause-container", decode_container},
    ActionEntry{"unpause-container", decode_container},
    ActionEntry{"inspect-container", decode_container},
    ActionEntry{"delete-container", decode_container},
    ActionEntry{"shutdown-container", decode_container},
    ActionEntry{"list-containers", decode_list},
    ActionEntry{"list-images", decode_list},
    ActionEntry{"list-nodes", decode_list_nodes},
    ActionEntry{"list-templates", decode_plain<ListTemplatesAction>},
    ActionEntry{"whoami", decode_plain<WhoamiAction>},
    ActionEntry{"cordon", decode_cordon},
    ActionEntry{"uncordon", decode_cordon},
    ActionEntry{"register", decode_cordon},
    ActionEntry{"unregister", decode_cordon},
    ActionEntry{"forget", decode_forget},
    ActionEntry{"move-container", decode_move},
    ActionEntry{"drain", decode_move},
    ActionEntry{"list-moves", decode_move},
    ActionEntry{"update-container", decode_move},
    ActionEntry{"update-containers", decode_move},
    ActionEntry{"list-updates", decode_move},
    ActionEntry{"cancel-updates", decode_move},
    ActionEntry{"rebalance", decode_move},
    ActionEntry{"switch-off", decode_move},
    ActionEntry{"switch-on", decode_move},
    ActionEntry{"list-warnings", decode_move},
    ActionEntry{"run-job", decode_work},
    ActionEntry{"list-jobs", decode_work},
    ActionEntry{"inspect-job", decode_work},
    ActionEntry{"job-logs", decode_work},
    ActionEntry{"job-files", decode_work},
    ActionEntry{"cancel-job", decode_work},
    ActionEntry{"retry-job", decode_work},
    ActionEntry{"delete-job", decode_work},
    ActionEntry{"create-cluster", decode_work},
    ActionEntry{"up", decode_work},
    ActionEntry{"cluster-files", decode_work},
    ActionEntry{"list-clusters", decode_work},
    ActionEntry{"scale-cluster", decode_work},
    ActionEntry{"start-cluster", decode_work},
    ActionEntry{"stop-cluster", decode_work},
    ActionEntry{"extend-cluster", decode_work},
    ActionEntry{"open-cluster", decode_work},
    ActionEntry{"save-node", decode_work},
    ActionEntry{"delete-cluster", decode_work},
    ActionEntry{"list-settings", decode_work},
    ActionEntry{"change-settings", decode_work},
};

std::vector<std::string_view> client_actions() {
  std::vector<std::string_view> names;
  names.reserve(std::size(client_table));
  for (const ActionEntry& entry : client_table) names.push_back(entry.operation);
  return names;
}

const ActionEntry* find_entry(std::span<const ActionEntry> actions, std::string_view operation) {
  const auto entry = std::find_if(actions.begin(), actions.end(), [&](const ActionEntry& each) {
    return each.operation == operation;
  });
  return entry == actions.end() ? nullptr : &*entry;
}

/// Fails for an action that agents never send for a user.
Result<void> set_user(Action& action, trust::Principal user) {
  return std::visit(
      [&user](auto& known) -> Result<void> {
        if constexpr (requires { known.user.reset(); }) {
          known.user = std::move(user);
          return {};
        } else {
          return Error(errc::bad_request, "user has no place in this action").at_field("user");
        }
      },
      action);
}

}  // namespace

Result<Action> decode_action(std::string_view text, ActionOrigin origin, UnknownKeys unknown) {
  auto document = parse_json_strictly(text, "body");  // "body" is Docker's and stays unchecked.
  if (!document) return document.error();
  std::optional<trust::Principal> user;
  if (origin == ActionOrigin::agent && document->is_object()) {
    auto taken = take_user(*document);
    if (!taken) return taken.error();
    user = std::move(*taken);
  }
  auto request = JsonReader::of(*document);
  if (!request) return request.error();
  request->set_unknown_keys(unknown);
  const auto operation = request->string("action");
  if (!operation) return operation.error();
  if (!*operation) return missing_field("action", suggest("", client_actions()));
  const ActionEntry* entry = find_entry(client_table, **operation);
  if (entry == nullptr && origin == ActionOrigin::agent)
    entry = find_entry(peer_actions(), **operation);
  if (entry == nullptr) {
    return Error(errc::bad_request, "unknown action " + quote_json(**operation) + ", expected " +
                                        suggest(**operation, client_actions()))
        .at_field("action");
  }
  auto action = entry->decode(*request, **operation);
  if (action && user) {
    if (auto set = set_user(*action, std::move(*user)); !set) return set.error();
  }
  return action;
}

}  // namespace dockherd::agent
