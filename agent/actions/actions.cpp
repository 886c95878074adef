#include "agent/actions/actions.hpp"

#include <algorithm>
#include <array>

#include "agent/actions/action_decoders.hpp"
#include "agent/actions/action_user.hpp"
#include "agent/actions/key_labels.hpp"
#include "base/json_path.hpp"
#include "base/limits.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

namespace {

Action decode_create(const JsonReader& request, std::string_view operation) {
  CreateAction action;
  action.raw = operation == "create-raw-container";
  if (action.raw) {
    request.only({"action", "body", "name", "instances", "start", "headers", "key", "dry_run"});
  } else {
    request.only({"action",  "template", "image", "body",    "instances", "name",    "start",
                  "headers", "env",      "cmd",   "labels",  "key",       "dry_run", "ports",
                  "volumes", "memory",   "cpus",  "restart", "network",   "host"});
  }
  request.read("template", action.template_name);
  if (request.has("body")) action.body = request.object("body").whole();
  request.read("instances", action.instances, 1, limits::instances);
  request.read("start", action.start);
  request.read("dry_run", action.dry_run);
  action.headers = read_headers(request);
  request.read("key", action.key);
  action.overrides = read_overrides(request);
  if (request.has("template") && action.body)
    request.fail(bad_field("body", "template and body cannot be used together"));
  request.require(!action.raw || action.body, "body", "Docker's create body as an object");
  request.require(request.has("template") || action.body || action.overrides.image, "template",
                  "a template, an image or a body to create from");
  if (request.has("key")) {
    if (auto checked = check_key(action.key, "key"); !checked) request.fail(checked.error());
  }
  return action;
}

std::string read_filters(const JsonReader& request) {
  const json* filters = request.any("filters");
  if (filters == nullptr) return "";
  if (!filters->is_string()) {
    request.expect(filters->is_object(), "filters",
                   R"(Docker's filters, as in {"label": ["app=web"]})");
    return dump_json(*filters);
  }
  const json parsed = json_or_null(filters->get_ref<const std::string&>());
  request.expect(parsed.is_object(), "filters", "an object of Docker's filters, or one as text");
  return dump_json(parsed);
}

Action decode_list(const JsonReader& request, std::string_view operation) {
  request.only({"action", "all", "hostname", "filters", "shape"});
  ListAction action;
  action.images = operation == "list-images";
  request.read("all", action.all);
  action.hostname = request.string("hostname");
  action.filters = read_filters(request);
  const std::string shape = request.string("shape").value_or("both");
  action.known = request.string("known");  // Refused above, unless an agent asks.
  request.check(shape == "flat" || shape == "nodes" || shape == "both", "shape",
                R"("flat", "nodes" or "both")");
  if (action.all && action.hostname)
    request.fail(bad_field("hostname", "all and hostname cannot be used together"));
  if (shape != "both") action.shape = shape == "flat" ? ListShape::flat : ListShape::nodes;
  return action;
}

Action decode_list_nodes(const JsonReader& request, std::string_view) {
  request.only({"action", "all"});
  return ListNodesAction();
}

/// An action without fields.
template <typename Plain>
Action decode_plain(const JsonReader& request, std::string_view) {
  request.only({"action"});
  return Plain();
}

Action decode_cordon(const JsonReader& request, std::string_view operation) {
  request.only({"action", "hostname"});
  return CordonAction{.schedulable = operation == "uncordon" || operation == "register",
                      .hostname = request.string("hostname")};
}

Action decode_forget(const JsonReader& request, std::string_view) {
  request.only({"action", "hostname"});
  return ForgetAction{request.required("hostname", "the name of a lost host")};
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
    ActionEntry{"deploy", decode_work},
    ActionEntry{"rollback", decode_work},
    ActionEntry{"list-releases", decode_work},
    ActionEntry{"list-routes", decode_work},
    ActionEntry{"renew-certificate", decode_work},
    ActionEntry{"set-acme-credentials", decode_work},
    ActionEntry{"list-volumes", decode_work},
    ActionEntry{"label-volume", decode_work},
    ActionEntry{"failover", decode_work},
    ActionEntry{"backup-volume", decode_work},
    ActionEntry{"list-snapshots", decode_work},
    ActionEntry{"restore-volume", decode_work},
    ActionEntry{"wait-volume", decode_work},
    ActionEntry{"list-problems", decode_work},
    ActionEntry{"list-logs", decode_work},
    ActionEntry{"list-usage", decode_work},
    ActionEntry{"list-timeline", decode_work},
    ActionEntry{"list-channels", decode_work},
    ActionEntry{"add-channel", decode_work},
    ActionEntry{"test-channel", decode_work},
    ActionEntry{"remove-channel", decode_work},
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
  const auto entry = std::ranges::find_if(
      actions, [&](const ActionEntry& each) { return each.operation == operation; });
  return entry == actions.end() ? nullptr : &*entry;
}

}  // namespace

bool set_user(Action& action, const trust::Principal& user) {
  return std::visit(
      [&user](auto& known) {
        constexpr bool has_user = requires { known.user.reset(); };
        if constexpr (has_user) known.user = user;
        return has_user;
      },
      action);
}

std::vector<std::pair<std::string, std::string>> read_headers(const JsonReader& request) {
  using namespace std::string_view_literals;
  std::vector<std::pair<std::string, std::string>> headers;
  if (!request.has("headers")) return headers;
  const JsonReader given = request.object("headers");
  for (const auto& [name, value] : given.whole().items()) {
    const std::string text = value.is_string() ? value.get<std::string>() : "\n";
    if (name.empty() || name.find_first_of("\r\n\0: "sv) != name.npos ||
        text.find_first_of("\r\n\0"sv) != text.npos) {
      request.refuse("headers", "must map header names to strings of one line; " +
                                    quote_json(name) + " does not");
    }
    headers.emplace_back(name, text);
  }
  return headers;
}

Result<Action> decode_action(std::string_view text, ActionOrigin origin, UnknownKeys unknown) {
  auto document = parse_json_strictly(text, "body");  // "body" is Docker's and stays unchecked.
  if (!document) return document.error();
  std::optional<trust::Principal> user;
  if (origin == ActionOrigin::agent && document->is_object()) {
    auto taken = take_user(*document);
    if (!taken) return taken.error();
    user = std::move(*taken);
  }
  const JsonReader request(*document, "", unknown);
  const auto operation = request.string("action");
  if (!operation) {
    request.require(false, "action", suggest("", client_actions()));
    return request.error();
  }
  const ActionEntry* entry = find_entry(client_table, *operation);
  if (entry == nullptr && origin == ActionOrigin::agent)
    entry = find_entry(peer_actions(), *operation);
  if (entry == nullptr) {
    return bad_field("action", "unknown action " + quote_json(*operation) + ", expected " +
                                   suggest(*operation, client_actions()));
  }
  Action action = entry->decode(request, *operation);
  if (user && !set_user(action, *user)) request.refuse("user", "is not allowed in this action");
  return request.result(std::move(action));
}

}  // namespace dockherd::agent
