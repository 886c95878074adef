// Decodes the verbs that agents send each other.
#include <array>

#include "agent/actions/action_decoders.hpp"
#include "base/limits.hpp"
#include "docker_client/api_version.hpp"

namespace dockherd::agent {

namespace {

Result<Verb> decode_create_one(const JsonReader& request, std::string_view) {
  CreateOneVerb verb;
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
  verb.body = *body;
  verb.name = std::move(name).value_or("");
  verb.start = start.value_or(false);
  verb.headers = std::move(headers);
  verb.platform = std::move(platform).value_or("");
  verb.api_version = std::move(api_version).value_or("");
  if (!verb.api_version.empty() && !docker_client::ApiVersion::parse(verb.api_version)) {
    return Error(errc::bad_request,
                 "expected a version as 1.40, got " + quote_json(verb.api_version))
        .at_field("api_version");
  }
  verb.pull = pull.value_or(true);
  verb.once = once.value_or(false);
  verb.again = again.value_or(false);
  if (max_load) verb.max_load = static_cast<std::uint64_t>(*max_load);
  return Verb(std::move(verb));
}

Result<Verb> decode_claim_name(const JsonReader& request, std::string_view) {
  DOCKHERD_READ(name, request.string("name"));
  DOCKHERD_READ(token, request.string("token"));
  if (!name || name->empty()) return missing_field("name", "a container's name");
  if (!token || token->empty()) return missing_field("token", "a token of the claim");
  ClaimNameVerb verb;
  verb.name = std::move(*name);
  verb.token = std::move(*token);
  return Verb(std::move(verb));
}

Result<Verb> decode_node_info(const JsonReader&, std::string_view) {
  return Verb(NodeInfoVerb{});
}

Result<Verb> decode_has_image(const JsonReader& request, std::string_view) {
  DOCKHERD_READ(image, request.string("image"));
  if (!image) return missing_field("image", "an image's name");
  HasImageVerb verb;
  verb.image = std::move(*image);
  return Verb(std::move(verb));
}

Result<Verb> decode_room_for(const JsonReader& request, std::string_view) {
  DOCKHERD_READ(host_config, request.object("host_config"));
  DOCKHERD_READ(instances, request.integer("instances", 1, limits::instances));
  if (host_config == nullptr) return missing_field("host_config", "Docker's HostConfig");
  RoomForVerb verb;
  verb.host_config = dump_json(*host_config);
  verb.instances = static_cast<std::uint32_t>(instances.value_or(1));
  return Verb(std::move(verb));
}

Result<Verb> decode_status_verb(const JsonReader& request, std::string_view) {
  DOCKHERD_READ(status, request.object("status"));
  if (status == nullptr) return missing_field("status", "a node's status");
  StatusVerb verb;
  verb.status = dump_json(*status);
  return Verb(std::move(verb));
}

Result<Verb> decode_claim_key(const JsonReader& request, std::string_view) {
  DOCKHERD_READ(key, request.string("key"));
  DOCKHERD_READ(token, request.string("token"));
  if (!key || key->empty()) return missing_field("key", "a key");
  if (!token || token->empty()) return missing_field("token", "a token of the claim");
  ClaimKeyVerb verb;
  verb.key = std::move(*key);
  verb.token = std::move(*token);
  return Verb(std::move(verb));
}

Result<Verb> decode_find_key(const JsonReader& request, std::string_view) {
  DOCKHERD_READ(key, request.string("key"));
  DOCKHERD_READ(name, request.string("of"));
  if (!key || key->empty()) return missing_field("key", "a key");
  FindKeyVerb verb;
  verb.key = std::move(*key);
  verb.user = std::move(name).value_or("");
  return Verb(std::move(verb));
}

Result<Verb> decode_usage(const JsonReader& request, std::string_view) {
  DOCKHERD_READ(name, request.string("of"));
  if (!name || name->empty()) return missing_field("of", "a user's name");
  UsageVerb verb;
  verb.user = std::move(*name);
  return Verb(std::move(verb));
}

Result<Verb> decode_claim_quota(const JsonReader& request, std::string_view) {
  DOCKHERD_READ(name, request.string("of"));
  DOCKHERD_READ(token, request.string("token"));
  DOCKHERD_READ(containers, request.integer("containers", 0));
  DOCKHERD_READ(nano_cpus, request.integer("nano_cpus", 0));
  DOCKHERD_READ(memory, request.integer("memory_bytes", 0));
  if (!name || name->empty()) return missing_field("of", "a user's name");
  if (!token || token->empty()) return missing_field("token", "a token of the claim");
  ClaimQuotaVerb verb;
  verb.user = std::move(*name);
  verb.token = std::move(*token);
  verb.asked.containers = containers.value_or(0);
  verb.asked.nano_cpus = nano_cpus.value_or(0);
  verb.asked.memory_bytes = memory.value_or(0);
  return Verb(std::move(verb));
}

constexpr std::array between_agents{
    VerbEntry{"create-one", decode_create_one},
    VerbEntry{"node-info", decode_node_info},
    VerbEntry{"has-image", decode_has_image},
    VerbEntry{"room-for", decode_room_for},
    VerbEntry{"status", decode_status_verb},
    VerbEntry{"claim-name", decode_claim_name},
    VerbEntry{"usage", decode_usage},
    VerbEntry{"claim-quota", decode_claim_quota},
    VerbEntry{"claim-key", decode_claim_key},
    VerbEntry{"find-key", decode_find_key},
    VerbEntry{"work", decode_work},
};

}  // namespace

std::span<const VerbEntry> peer_verbs() {
  return between_agents;
}

}  // namespace dockherd::agent
