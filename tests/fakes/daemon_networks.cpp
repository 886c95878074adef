// The daemon model's networks. Only a model that was given a list by set_networks() has any.
#include <algorithm>
#include <boost/asio/ip/network_v4.hpp>

#include "base/json_path.hpp"
#include "tests/fakes/daemon_call.hpp"

namespace dockherd::fakes {

namespace {

bool is_called(const json& network, std::string_view name_or_id) {
  return find_text(network, "Name") == name_or_id || find_text(network, "Id") == name_or_id;
}

}  // namespace

DockerResponse DaemonModel::route_network(const Call& call, std::string_view rest) {
  if (rest.empty()) return answer_json(200, networks_.dump());
  if (rest == "/create") return create_network(call);
  const std::string_view name = rest.substr(1);
  const auto found = std::find_if(networks_.begin(), networks_.end(),
                                  [name](const json& each) { return is_called(each, name); });
  if (found == networks_.end()) return refuse(404, "network " + std::string(name) + " not found");
  if (call.method == "GET") return answer_json(200, found->dump());
  if (call.method != "DELETE") return refuse(404, "page not found");
  for (const auto& [id, container] : containers_) {
    if (container.state == ContainerState::running && is_called(*found, container.network_mode))
      return refuse(403, "network " + std::string(name) + " has active endpoints");
  }
  const json removed = std::move(*found);
  networks_.erase(found);
  emit_network_change(removed, "destroy", call.now);
  return {204, ""};
}

DockerResponse DaemonModel::create_network(const Call& call) {
  json network = json::parse(call.body, nullptr, false);
  const std::string name = find_text(network, "Name");
  if (name.empty()) return refuse(400, "invalid name");
  if (!network_called(name).is_null())
    return refuse(409, "network with name " + name + " already exists");
  network.update({{"Id", make_id()}, {"Scope", "local"}, {"Containers", json::object()}});
  networks_.push_back(network);
  emit_network_change(network, "create", call.now);
  return answer_json(201, json{{"Id", network["Id"]}, {"Warning", ""}}.dump());
}

json DaemonModel::network_called(std::string_view name_or_id) const {
  for (const json& network : networks_) {
    if (is_called(network, name_or_id)) return network;
  }
  return nullptr;
}

/// Addresses are counted up in the first range, and not used again.
void DaemonModel::connect(ModelContainer& container) {
  const json network = network_called(container.network_mode);
  const json& pools = member_at(network, {"IPAM", "Config"});
  if (pools.empty()) return;
  const std::string name = find_text(network, "Name"), range = find_text(pools[0], "IPRange");
  const auto first =
      asio::ip::make_network_v4(range.empty() ? find_text(pools[0], "Subnet") : range).network();
  const json body = json::parse(container.body);
  container.endpoints = {
      {name,
       {{"NetworkID", network["Id"]},
        {"EndpointID", make_id()},
        {"IPAddress", asio::ip::address_v4(first.to_uint() + 2 + connected_[name]++).to_string()},
        {"Aliases", member_at(body, {"NetworkingConfig", "EndpointsConfig", name, "Aliases"})}}}};
}

void DaemonModel::emit_network_change(const json& network, std::string_view action, WallTime now) {
  const std::int64_t time_nano = next_time_nano(now);
  const json actor{{"ID", network["Id"]},
                   {"Attributes", {{"name", network["Name"]}, {"type", "bridge"}}}};
  const json line{{"Type", "network"},
                  {"Action", action},
                  {"Actor", actor},
                  {"scope", "local"},
                  {"time", time_nano / 1'000'000'000},
                  {"timeNano", time_nano}};
  publish({time_nano, "network", line.dump()});
}

}  // namespace dockherd::fakes
