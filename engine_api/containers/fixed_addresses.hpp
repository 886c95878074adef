// Addresses that a user sets for a container in a herd-wide network. Each host's daemon
// gives the addresses of its own range by itself, so such an address is best on that host.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <string>

#include "engine_api/herd/api_context.hpp"

namespace dockherd::engine_api {

/// By network: the IPv4 addresses in a create's body. Pure.
std::map<std::string, std::string> fixed_addresses(const json& body);

/// By address: the host in whose range it is. Addresses in no host's range are left out.
asio::awaitable<std::map<std::string, std::string>> hosts_of_addresses(
    ApiContext& context, std::map<std::string, std::string> addresses);

}  // namespace dockherd::engine_api
