// Decodes the actions that agents send each other.
#include <array>

#include "agent/actions/action_decoders.hpp"
#include "base/limits.hpp"
#include "docker_client/api_version.hpp"

namespace dockherd::agent {

namespace {

Action decode_create_one(const JsonReader& request, std::string_view) {
  CreateOneAction action;
  action.body = request.object("body").whole();
  request.read("name", action.name);
  request.read("start", action.start);
  action.headers = read_headers(request);
  request.read("max_load", action.max_load, 0);
  request.read("platform", action.platform);
  request.read("api_version", action.api_version);
  request.read("pull", action.pull);
  request.read("once", action.once);
  request.read("again", action.again);
  request.require(request.has("body"), "body", "Docker's create body as an object");
  request.expect(action.api_version.empty() || docker_client::ApiVersion::parse(action.api_version),
                 "api_version", "a version as 1.40");
  return action;
}

Action decode_claim_name(const JsonReader& request, std::string_view) {
  ClaimNameAction action{.name = request.required("name", "a container's name"),
                         .token = request.required("token", "a token of the claim")};
  request.read("ends_with_sender", action.ends_with_sender);
  return action;
}

Action decode_node_info(const JsonReader&, std::string_view) {
  return NodeInfoAction();
}

Action decode_has_image(const JsonReader& request, std::string_view) {
  return HasImageAction{request.required("image", "an image's name")};
}

Action decode_room_for(const JsonReader& request, std::string_view) {
  RoomForAction action{dump_json(request.object("host_config").whole())};
  request.read("instances", action.instances, 1, limits::instances);
  request.require(request.has("host_config"), "host_config", "Docker's HostConfig");
  return action;
}

Action decode_status_action(const JsonReader& request, std::string_view) {
  request.require(request.has("status"), "status", "a node's status");
  return StatusAction{dump_json(request.object("status").whole())};
}

Action decode_claim_key(const JsonReader& request, std::string_view) {
  return ClaimKeyAction{.key = request.required("key", "a key"),
                        .token = request.required("token", "a token of the claim")};
}

Action decode_find_key(const JsonReader& request, std::string_view) {
  return FindKeyAction{.key = request.required("key", "a key"),
                       .user = request.string("of").value_or("")};
}

Action decode_usage(const JsonReader& request, std::string_view) {
  return UsageAction{request.required("of", "a user's name")};
}

Action decode_claim_quota(const JsonReader& request, std::string_view) {
  ClaimQuotaAction action;
  request.read("containers", action.asked.containers, 0);
  request.read("nano_cpus", action.asked.nano_cpus, 0);
  request.read("memory_bytes", action.asked.memory_bytes, 0);
  action.user = request.required("of", "a user's name");
  action.token = request.required("token", "a token of the claim");
  return action;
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
