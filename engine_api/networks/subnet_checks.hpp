// Which subnets a network may have that is created on several hosts. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/json_reader.hpp"
#include "engine_api/herd/herd_port.hpp"

namespace dockherd::engine_api {

/// Why a bridge cannot have the subnets in the body: a host's address is in one of them, so each
/// host would look for the others behind that bridge. A macvlan is meant to be in the hosts' own
/// network.
std::optional<std::string> why_no_subnet(const json& body, const std::vector<HerdNode>& hosts);

/// A unique local subnet made of the network's name, so every agent chooses the same.
std::string ipv6_subnet_for(std::string_view network);

/// Docker before 27 creates no network with IPv6 unless it is told a subnet. When some daemons of
/// `hosts` would choose one and older ones would refuse, the body gets a subnet made of the
/// network's name. Returns whether it did.
bool give_ipv6_subnet(json& body, const std::vector<HerdNode>& hosts);

}  // namespace dockherd::engine_api
