#include "agent/runtime/later_networks.hpp"

#include "base/json_path.hpp"
#include "base/json_reader.hpp"
#include "docker_client/api_version.hpp"
#include "docker_client/docker_codec.hpp"
#include "docker_client/docker_requests.hpp"

namespace dockherd::agent {

using docker_client::DockerResponse;

namespace {

/// The first version that can create a container on several networks, each with its own MAC
/// address.
constexpr docker_client::ApiVersion first_with_several{1, 44};

bool has_several(const std::string& version) {
  const auto spoken = docker_client::ApiVersion::parse(version);
  return !spoken || *spoken >= first_with_several;
}

/// The name in `endpoints` of the network that the container is created on.
std::string first_network(const json& body, const json& endpoints) {
  const std::string mode = text_at(body, {"HostConfig", "NetworkMode"});
  return endpoints.contains(mode) ? mode : endpoints.begin().key();
}

}  // namespace

LaterNetworks take_later_networks(json& body) {
  LaterNetworks later;
  const auto networking = body.find("NetworkingConfig");
  if (networking == body.end() || !networking->is_object()) return later;
  const auto endpoints = networking->find("EndpointsConfig");
  if (endpoints == networking->end() || !endpoints->is_object() || endpoints->size() < 2) {
    return later;
  }
  const std::string first = first_network(body, *endpoints);
  for (auto& [name, endpoint] : endpoints->items()) {
    if (name != first) later.emplace_back(name, std::move(endpoint));
  }
  json kept = std::move((*endpoints)[first]);
  *endpoints = json{{first, std::move(kept)}};
  return later;
}

bool move_mac_address(json& body) {
  const json& endpoints = endpoints_in_create(body);
  if (endpoints.size() != 1) return false;
  const std::string address = find_text(endpoints.front(), "MacAddress");
  if (address.empty() || !find_text(body, "MacAddress").empty()) return false;
  body["MacAddress"] = address;
  return true;
}

asio::awaitable<Result<DockerResponse>> create_on_networks(docker_client::Docker& docker,
                                                           docker_client::DockerRequest create,
                                                           json body) {
  const TimePoint deadline = create.deadline;
  LaterNetworks later;
  if (!has_several(docker.version().api_version)) {
    later = take_later_networks(body);
    // Clients of older versions only send back the address from an inspection, and do not mean to
    // set it. The agent's own calls have no version.
    if (has_several(create.api_version)) move_mac_address(body);
  }
  create.body = dump_json(body);
  auto created = co_await docker.call(std::move(create));
  if (later.empty() || !created || !created->ok()) co_return created;
  const auto id = docker_client::created_id(created->body);
  if (!id) co_return created;
  for (auto& [network, endpoint] : later) {
    const json member{{"Container", *id}, {"EndpointConfig", std::move(endpoint)}};
    auto joined =
        co_await docker.call(docker_client::connect_request(network, dump_json(member), deadline));
    if (joined && joined->ok()) continue;
    // Only this agent knows of the container yet, so remove it.
    const auto removed =
        co_await docker.call(docker_client::remove_request(*id, true, true, deadline));
    if (removed && removed->ok()) co_return joined;
    co_return Error(errc::daemon_lost,
                    "the container was created, but could not join the network " + network +
                        ", nor be removed");
  }
  co_return created;
}

}  // namespace dockherd::agent
