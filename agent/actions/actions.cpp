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

Result<Verb> decode_create(const JsonReader& request, std::string_view action) {
  const bool raw = action == "create-raw-container";
  const auto known = raw ? request.only({"action", "body", "name", "instances", "start", "headers",
                                         "key", "dry_run"})
                         : request.only({"action", "template", "image",   "body",    "instances",
                                         "name",   "start",    "headers", "env",     "cmd",
                                         "labels", "key",      "dry_run", "ports",   "volumes",
                                         "memory", "cpus",     "restart", "network", "host"});
  if (!known) return known.error();
  CreateVerb verb;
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
  verb.raw = raw;
  verb.template_name = template_name.value_or("");
  if (body != nullptr) verb.body = *body;
  verb.overrides = std::move(overrides);
  if (instances) verb.instances = static_cast<std::uint32_t>(*instances);
  verb.start = start.value_or(false);
  verb.dry_run = dry_run.value_or(false);
  verb.headers = std::move(headers);
  if (key) {
    if (auto checked = check_key(*key, "key"); !checked) return checked.error();
    verb.key = std::move(*key);
  }
  return Verb(std::move(verb));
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

Result<Verb> decode_list(const JsonReader& request, std::string_view action) {
  if (auto known = request.only({"action", "all", "hostname", "filters", "shape"}); !known) {
    return known.error();
  }
  ListVerb verb;
  verb.images = action == "list-images";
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
  verb.all = all.value_or(false);
  if (verb.all && hostname) {
    return Error(errc::bad_request, "all and hostname exclude each other").at_field("hostname");
  }
  verb.hostname = std::move(hostname);
  verb.filters = std::move(filters);
  verb.known = std::move(known);
  if (shape && *shape == "flat") verb.shape = ListShape::flat;
  if (shape && *shape == "nodes") verb.shape = ListShape::nodes;
  return Verb(std::move(verb));
}

Result<Verb> decode_list_nodes(const JsonReader& request, std::string_view) {
  if (auto known = request.only({"action", "all"}); !known) return known.error();
  return Verb(ListNodesVerb{});
}

/// A verb without fields.
template <typename Plain>
Result<Verb> decode_plain(const JsonReader& request, std::string_view) {
  if (auto known = request.only({"action"}); !known) return known.error();
  return Verb(Plain());
}

Result<Verb> decode_pool(const JsonReader& request, std::string_view action) {
  if (auto known = request.only({"action", "hostname"}); !known) return known.error();
  DOCKHERD_READ(hostname, request.string("hostname"));
  PoolVerb verb;
  verb.in_pool = action == "register";
  verb.hostname = std::move(hostname);
  return Verb(std::move(verb));
}

Result<Verb> decode_forget(const JsonReader& request, std::string_view) {
  if (auto known = request.only({"action", "hostname"}); !known) return known.error();
  DOCKHERD_READ(hostname, request.string("hostname"));
  if (!hostname) return missing_field("hostname", "the name of a lost host");
  return Verb(ForgetVerb{std::move(*hostname)});
}

constexpr std::array client_verbs{
    VerbEntry{"create-container", decode_create},
    VerbEntry{"create-raw-container", decode_create},
    VerbEntry{"start-container", decode_container},
    VerbEntry{"stop-container", decode_container},
    VerbEntry{"restart-container", decode_container},
    VerbEntry{"kill-container", decode_container},
    VerbEntry{"pause-container", decode_container},
    VerbEntry{"unpause-container", decode_container},
    VerbEntry{"inspect-container", decode_container},
    VerbEntry{"delete-container", decode_container},
    VerbEntry{"shutdown-container", decode_container},
    VerbEntry{"list-containers", decode_list},
    VerbEntry{"list-images", decode_list},
    VerbEntry{"list-nodes", decode_list_nodes},
    VerbEntry{"list-templates", decode_plain<ListTemplatesVerb>},
    VerbEntry{"whoami", decode_plain<WhoamiVerb>},
    VerbEntry{"register", decode_pool},
    VerbEntry{"unregister", decode_pool},
    VerbEntry{"forget", decode_forget},
    VerbEntry{"move-container", decode_move},
    VerbEntry{"drain", decode_move},
    VerbEntry{"list-moves", decode_move},
    VerbEntry{"update-container", decode_move},
    VerbEntry{"rebalance", decode_move},
    VerbEntry{"switch-off", decode_move},
    VerbEntry{"switch-on", decode_move},
    VerbEntry{"list-warnings", decode_move},
    VerbEntry{"run-job", decode_work},
    VerbEntry{"list-jobs", decode_work},
    VerbEntry{"inspect-job", decode_work},
    VerbEntry{"job-logs", decode_work},
    VerbEntry{"job-files", decode_work},
    VerbEntry{"cancel-job", decode_work},
    VerbEntry{"retry-job", decode_work},
    VerbEntry{"delete-job", decode_work},
    VerbEntry{"create-cluster", decode_work},
    VerbEntry{"up", decode_work},
    VerbEntry{"cluster-files", decode_work},
    VerbEntry{"list-clusters", decode_work},
    VerbEntry{"scale-cluster", decode_work},
    VerbEntry{"start-cluster", decode_work},
    VerbEntry{"stop-cluster", decode_work},
    VerbEntry{"extend-cluster", decode_work},
    VerbEntry{"open-cluster", decode_work},
    VerbEntry{"save-node", decode_work},
    VerbEntry{"delete-cluster", decode_work},
    VerbEntry{"list-settings", decode_work},
    VerbEntry{"change-settings", decode_work},
};

std::vector<std::string_view> client_actions() {
  std::vector<std::string_view> names;
  names.reserve(std::size(client_verbs));
  for (const VerbEntry& entry : client_verbs) names.push_back(entry.action);
  return names;
}

const VerbEntry* find_entry(std::span<const VerbEntry> verbs, std::string_view action) {
  const auto entry = std::find_if(verbs.begin(), verbs.end(),
                                  [&](const VerbEntry& each) { return each.action == action; });
  return entry == verbs.end() ? nullptr : &*entry;
}

/// Fails for a verb that agents never send for a user.
Result<void> set_user(Verb& verb, trust::Principal user) {
  return std::visit(
      [&user](auto& known) -> Result<void> {
        if constexpr (requires { known.user.reset(); }) {
          known.user = std::move(user);
          return {};
        } else {
          return Error(errc::bad_request, "user has no place in this verb").at_field("user");
        }
      },
      verb);
}

}  // namespace

Result<Verb> decode_verb(std::string_view text, VerbOrigin origin, UnknownKeys unknown) {
  auto document = parse_json_strictly(text, "body");  // "body" is Docker's and stays unchecked.
  if (!document) return document.error();
  std::optional<trust::Principal> user;
  if (origin == VerbOrigin::agent && document->is_object()) {
    auto taken = take_user(*document);
    if (!taken) return taken.error();
    user = std::move(*taken);
  }
  auto request = JsonReader::of(*document);
  if (!request) return request.error();
  request->set_unknown_keys(unknown);
  const auto action = request->string("action");
  if (!action) return action.error();
  if (!*action) return missing_field("action", suggest("", client_actions()));
  const VerbEntry* entry = find_entry(client_verbs, **action);
  if (entry == nullptr && origin == VerbOrigin::agent) entry = find_entry(peer_verbs(), **action);
  if (entry == nullptr) {
    return Error(errc::bad_request, "unknown action " + quote_json(**action) + ", expected " +
                                        suggest(**action, client_actions()))
        .at_field("action");
  }
  auto verb = entry->decode(*request, **action);
  if (verb && user) {
    if (auto set = set_user(*verb, std::move(*user)); !set) return set.error();
  }
  return verb;
}

}  // namespace dockherd::agent
