// Plans which client address this host's containers see at their published ports. Pure.
#pragma once

#include "agent/ingress/ingress_plan.hpp"
#include "agent/network/network_directory.hpp"
#include "agent/network/own_networks.hpp"
#include "programs/net/requests.hpp"

namespace dockherd::agent {

/// Fills in `local_targets` and `gateways`. A container needs a default route in a herd-wide
/// network, to answer a client from outside of its subnet.
void add_local_targets(const ServingHost& own, const std::vector<OwnNetwork>& networks,
                       const NetworkDirectory& directory, IngressPlan& plan);

/// The kernel gives each local target its share of the outside clients.
net::SetLocalPorts local_ports_request(const IngressPlan& plan);

/// The targets for the remaining outside clients, of the ports that have both kinds.
std::map<IngressPort, std::vector<IngressTarget>> remote_targets(const IngressPlan& plan);

}  // namespace dockherd::agent
