// Decodes the actions that agents send each other.
#include <array>

#include "agent/actions/action_decoders.hpp"
#include "base/limits.hpp"
#include "docker_client/api_version.hpp"

namespace dockherd::agent {

namespace {

Result<Action> decode_create_one(const JsonReader& request, std::string_view) {
  CreateOneAction action;
  DOCKHERD_READ(body, request.object("body"));
  DOCKHERD_READ(name, request.string("name"));
  DOCKHERD_READ(start, request.boolean("start"));
  DOCKHERD_READ(headers, read_headers(request));
  DOCKHERD_READ(max_load, request.integer("max_load", 0));
  DOCKHERD_READ(platform, request.string("platform"));
  DOCKHERD_READ(api_version, request.string("api_version"));
  DOCKHERD_READ(pull, request.boolean("pull"));
  DOCKHERD_READ(once, request.boolean("once"));
  DOCKHERD_READ(again, request.boolean("again"));
  if (body == nullptr) return missing_field("body", "Docker's create body as an object");
  action.body = *body;
  action.name = std::move(name).value_or("");
  action.start = start.value_or(false);
  action.headers = std::move(headers);
  action.platform = std::move(platform).value_or("");
  action.api_version = std::move(api_version).value_or("");
  if (!action.api_version.empty() && !docker_client::ApiVersion::parse(action.api_version)) {
    return Error(errc::bad_request,
                 "expected a version as 1.40, got " + quote_json(action.api_version))
        .at_field("api_version");
  }
  action.pull = pull.value_or(true);
  action.once = once.value_or(false);
  action.again = again.value_or(false);
  if (max_load) action.max_load = static_cast<std::uint64_t>(*max_load);
  return Action(std::move(action));
}

Result<Action> decode_claim_name(const JsonReader& request, std::string_view) {
  DOCKHERD_READ(name, request.string("name"));
  DOCKHERD_READ(token, request.string("token"));
  if (!name || name->empty()) return missing_field("name", "a container's name");
  if (!token || token->empty()) return missing_field("token", "a token of the claim");
  ClaimNameAction action;
  action.name = std::move(*name);
  action.token = std::move(*token);
  return Action(std::move(action));
}

Result<Action> decode_node_info(const JsonReader&, std::string_view) {
  return Action(NodeInfoAction{});
}

Result<Action> decode_has_image(const JsonReader& request, std::string_view) {
  DOCKHERD_READ(image, request.string("image"));
  if (!image) return missing_field("image", "an image's name");
  HasImageAction action;
  action.image = std::move(*image);
  return Action(std::move(action));
}

Result<Action> decode_room_for(const JsonReader& request, std::string_view) {
  DOCKHERD_READ(host_config, request.object("host_config"));
  DOCKHERD_READ(instances, request.integer("instances", 1, limits::instances));
  if (host_config == nullptr) return missing_field("host_config", "Docker's HostConfig");
  RoomForAction action;
  action.host_config = dump_json(*host_config);
  action.instances = static_cast<std::uint32_t>(instances.value_or(1));
  return Action(std::move(action));
}

Result<Action> decode_status_action(const JsonReader& request, std::string_view) {
  DOCKHERD_READ(status, request.object("status"));
  if (status == nullptr) return missing_field("status", "a node's status");
  StatusAction action;
  action.status = dump_json(*status);
  return Action(std::move(action));
}

Result<Action> decode_claim_key(const JsonReader& request, std::string_view) {
  DOCKHERD_READ(key, request.string("key"));
  DOCKHERD_READ(token, request.string("token"));
  if (!key || key->empty()) return missing_field("key", "a key");
  if (!token || token->empty()) return missing_field("token", "a token of the claim");
  ClaimKeyAction action;
  action.key = std::move(*key);
  action.token = std::move(*token);
  return Action(std::move(action));
}

Result<Action> decode_find_key(const JsonReader& request, std::string_view) {
  DOCKHERD_READ(key, request.string("key"));
  DOCKHERD_READ(name, request.string("of"));
  if (!key || key->empty()) return missing_field("key", "a key");
  FindKeyAction action;
  action.key = std::move(*key);
  action.user = std::move(name).value_or("");
  return Action(std::move(action));
}

Result<Action> decode_usage(const JsonReader& request, std::string_view) {
  DOCKHERD_READ(name, request.string("of"));
  if (!name || name->empty()) return missing_field("of", "a user's name");
  UsageAction action;
  action.user = std::move(*name);
  return Action(std::move(action));
}

Result<Action> decode_claim_quota(const JsonReader& request, std::string_view) {
  DOCKHERD_READ(name, request.string("of"));
  DOCKHERD_READ(token, request.string("token"));
  DOCKHERD_READ(containers, request.integer("containers", 0));
  DOCKHERD_READ(nano_cpus, request.integer("nano_cpus", 0));
  DOCKHERD_READ(memory, request.integer("memory_bytes", 0));
  if (!name || name->empty()) return missing_field("of", "a user's name");
  if (!token || token->empty()) return missing_field("token", "a token of the claim");
  ClaimQuotaAction action;
  action.user = std::move(*name);
  action.token = std::move(*token);
  action.asked.containers = containers.value_or(0);
  action.asked.nano_cpus = nano_cpus.value_or(0);
  action.asked.memory_bytes = memory.value_or(0);
  return Action(std::move(action));
}

constexpr std::array between_agents{
    ActionEntry{"create-one", decode_create_one},
    ActionEntry{"node-info", decode_node_info},
    ActionEntry{"has-image", decode_has_image},
    ActionEntry{"room-for", decode_room_for},
    ActionEntry{"status", decode_status_action},
    ActionEntry{"claim-name", decode_claim_name},
    ActionEntry{"usage", decode_usage},
    ActionEntry{"claim-quota", decode_claim_quota},
    ActionEntry{"claim-key", decode_claim_key},
    ActionEntry{"find-key", decode_find_key},
    ActionEntry{"work", decode_work},
};

}  // namespace

std::span<const ActionEntry> peer_actions() {
  return between_agents;
}

}  // namespace dockherd::agent
