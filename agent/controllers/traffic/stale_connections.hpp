// What becomes of the open connections with the containers of a host that was lost. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "agent/controllers/services/start_order.hpp"
#include "agent/ingress/served_table.hpp"
#include "agent/network/networks_notice.hpp"
#include "programs/net/requests.hpp"

namespace dockherd::agent {

/// Where the connections with each container of a host end, by the container's id.
using RemoteEnds = std::map<std::string, std::vector<net::RemoteEnd>>;

/// `relay_port`: where that host's ingress takes HTTP requests from other hosts.
RemoteEnds remote_ends_of(const std::vector<Endpoint>& endpoints, const ServingHost& host,
                          std::uint16_t relay_port);

/// Removes these containers. Returns their ends, except those that the others use too.
std::vector<net::RemoteEnd> take_ends(RemoteEnds& all, const std::set<std::string>& containers);

/// The host's tasks whose successors run, or which will have none.
std::vector<const ServiceTask*> replaced_tasks(const Service& service, const std::string& host,
                                               const SeeTask& seen);

}  // namespace dockherd::agent
