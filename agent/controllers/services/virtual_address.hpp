// Chooses a service's virtual IP in a herd-wide network. Pure.
#pragma once

#include <set>
#include <string>

#include "agent/controllers/services/service.hpp"
#include "engine_api/networks/network_span.hpp"

namespace dockherd::agent {

/// "10.1.64.9/16"; empty when there is no room. It is `before` while that is in the network. Else
/// it is in the second quarter of the subnet: users name addresses in the first, and hosts have
/// their ranges in the upper half. A service gets the same one whenever that is not `taken`, and
/// different services mostly get different ones.
std::string choose_virtual_address(const engine_api::NetworkSpan& span, const std::string& service,
                                   const std::string& before, const std::set<std::string>& taken);

/// The IPv4 addresses that the user has set, by network.
std::map<std::string, std::string> fixed_addresses_of(const TaskRevision& revision);

bool has_virtual_address(const Service& service, const std::string& network,
                         const std::string& address);

}  // namespace dockherd::agent
