#include "agent/controllers/traffic/stale_connections.hpp"

#include <algorithm>

namespace dockherd::agent {

RemoteEnds remote_ends_of(const std::vector<Endpoint>& endpoints, const ServingHost& host,
                          std::uint16_t relay_port) {
  RemoteEnds ends;
  const auto add = [&ends](const std::string& id, const std::string& text, std::uint16_t port) {
    if (const auto address = net::plain_address(text); address && address->is_v4())
      ends[id].push_back({*address, port});
  };
  for (const auto& [id, container] : host.containers) {
    for (const model::PublishedPort& port : container.ports) {
      if (!port.is_udp) add(id, host.address, port.host);
    }
    if (container.web.empty() || std::ranges::contains(endpoints, id, &Endpoint::container))
      continue;
    const bool is_on_host = std::ranges::contains(container.addresses, model::hosts_network,
                                                  &model::NetworkAddress::network);
    add(id, host.address, is_on_host ? container.web_port : relay_port);
  }
  for (const Endpoint& endpoint : endpoints) add(endpoint.container, endpoint.address, 0);
  return ends;
}

std::vector<net::RemoteEnd> take_ends(RemoteEnds& all, const std::set<std::string>& containers) {
  std::vector<net::RemoteEnd> taken;
  for (const std::string& id : containers) {
    if (const auto ends = all.extract(id))
      taken.insert(taken.end(), ends.mapped().begin(), ends.mapped().end());
  }
  std::erase_if(taken, [&all](const net::RemoteEnd& end) {
    return end.port != 0 && std::ranges::any_of(all, [&end](const auto& each) {
             return std::ranges::contains(each.second, end);
           });
  });
  return taken;
}

std::vector<const ServiceTask*> replaced_tasks(const Service& service, const std::string& host,
                                               const SeeTask& seen) {
  std::set<std::int64_t> waiting_slots;
  for (const ServiceTask& task : service.tasks) {
    if (task.slot != 0 && task.is_active() && !seen(task).is("running"))
      waiting_slots.insert(task.slot);
  }
  std::vector<const ServiceTask*> replaced;
  for (const ServiceTask& task : service.tasks) {
    if (task.host == host && !task.is_wanted() && !waiting_slots.contains(task.slot))
      replaced.push_back(&task);
  }
  return replaced;
}

}  // namespace dockherd::agent
