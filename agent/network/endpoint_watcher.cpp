#include "agent/network/endpoint_watcher.hpp"

#include <boost/asio/use_awaitable.hpp>

#include "agent/network/internal_dns.hpp"
#include "agent/network/lasting_addresses.hpp"
#include "agent/network/name_lookup.hpp"
#include "base/json_path.hpp"
#include "base/json_reader.hpp"
#include "base/limits.hpp"
#include "base/move_names.hpp"
#include "base/service_names.hpp"
#include "docker_client/container_health.hpp"
#include "docker_client/docker_codec.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/networks/served_names.hpp"

namespace dockherd::agent {

namespace {

std::vector<Endpoint> endpoints_in(const json& inspection,
                                   const std::vector<OwnNetwork>& networks) {
  std::vector<Endpoint> endpoints;
  if (member_at(inspection, {"State", "Running"}) != true) return endpoints;
  const json& joined = member_at(inspection, {"NetworkSettings", "Networks"});
  const auto health =
      docker_client::health_named(text_at(inspection, {"State", "Health", "Status"}));
  const std::string name = find_text(inspection, "Name");
  // A new container may not listen yet. It gets its name when it is ready.
  const bool is_on_the_move =
      is_leaving(name, find_text(inspection, "Id")) ||
      serves_a_move(name, text_at(inspection, {"Config", "Labels", move_label})) ||
      is_starting_task(name, text_at(inspection, {"Config", "Labels", swarm_task_label}));
  for (const OwnNetwork& network : networks) {
    const auto settings = joined.find(network.name);
    if (settings == joined.end()) continue;
    Endpoint endpoint;
    endpoint.container = find_text(inspection, "Id");
    endpoint.vni = network.vni;
    endpoint.project = project_in(member_at(inspection, {"Config", "Labels"}));
    endpoint.names = engine_api::names_in_network(inspection, network.name);
    endpoint.address = find_text(*settings, "IPAddress");
    endpoint.address6 = find_text(*settings, "GlobalIPv6Address");
    endpoint.is_unhealthy = !docker_client::is_ready(health) || is_on_the_move;
    read_lasting_addresses(inspection, network, endpoint);
    if (!endpoint.address.empty()) endpoints.push_back(std::move(endpoint));
  }
  return endpoints;
}

}  // namespace

void EndpointWatcher::start() {
  herd_.tasks.spawn("endpoints", look_up_names());
}

void EndpointWatcher::listed(const docker_client::ContainerSummary& container) {
  const auto known = signatures_.find(container.id);
  std::string signature =
      networks_.empty() ? std::string() : endpoint_signature(container.raw, networks_);
  if (signature.empty()) {
    if (known != signatures_.end()) removed(container.id);
    return;
  }
  if (known != signatures_.end() && known->second == signature) return;
  signatures_.insert_or_assign(container.id, std::move(signature));
  changed_.insert(container.id);
  wake_.try_send(boost::system::error_code());
}

void EndpointWatcher::removed(const std::string& container) {
  changed_.erase(container);
  askers_.erase(container);
  herd_.warn_of(container, "", fault_kinds::names, "");
  if (signatures_.erase(container) > 0) tell_(container, {});
}

void EndpointWatcher::set_networks(std::vector<OwnNetwork> networks) {
  networks_ = std::move(networks);
  all_changed_ = true;
  wake_.try_send(boost::system::error_code());
}

asio::awaitable<void> EndpointWatcher::look_up_names() {
  for (;;) {
    co_await wake_.async_receive(asio::use_awaitable);
    if (std::exchange(all_changed_, false)) co_await list_all();
    while (!changed_.empty()) {
      std::string next = *changed_.begin();
      changed_.erase(changed_.begin());
      co_await look_up(std::move(next));
    }
  }
}

asio::awaitable<void> EndpointWatcher::list_all() {
  const TimePoint deadline = herd_.clock.now() + limits::docker_inspect_timeout;
  auto request = docker_client::list_containers_request(true, "", deadline);
  const auto response = co_await docker_.call(std::move(request).as_own_look());
  if (!response || !response->ok()) co_return;  // The watcher's next list has them.
  const auto list = docker_client::decode_container_list(response->body);
  if (!list) co_return;
  for (const auto& container : *list) listed(container);
}

asio::awaitable<void> EndpointWatcher::look_up(std::string container) {
  const TimePoint deadline = herd_.clock.now() + limits::docker_inspect_timeout;
  auto request = docker_client::inspect_request(container, deadline);
  const auto response = co_await docker_.call(std::move(request).as_own_look());
  const json inspection = docker_client::json_in(response);
  if (inspection.is_null()) {
    signatures_.erase(container);  // So that the next list asks again.
    co_return;
  }
  // It may have ended while the daemon answered.
  if (!signatures_.contains(container)) co_return;
  const NameAsker& asker = askers_[container] =
      name_asker_in(inspection, networks_, outside_.servers());
  std::string warning = internal_dns_warning(inspection, networks_, docker_.version().version);
  if (asker.misses_other_hosts)
    warning =
        "it cannot resolve containers on other hosts: recreate it through the herd, in a herd-wide "
        "network";
  herd_.warn_of(container, text_at(inspection, {"Config", "Labels", trust::owner_label}),
                fault_kinds::names, warning);
  tell_(container, endpoints_in(inspection, networks_));
}

}  // namespace dockherd::agent
