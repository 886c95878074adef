// Addresses outside of a host's own range. A daemon gives the addresses of its range by itself.
// When that is used up, or containers of other hosts have addresses in it, the agent chooses one
// and sets it as a fixed address, with a mark that clients are not shown. Pure.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "base/json_reader.hpp"
#include "engine_api/networks/network_span.hpp"

namespace dockherd::engine_api {

/// The mark, among the DriverOpts of an endpoint. Docker's bridge driver ignores it.
inline constexpr const char* borrowed_option = "dockherd.borrowed";

// `endpoint` is Docker's EndpointSettings.

/// The IPv4 address that a user or the agent has set; empty: none.
std::string address_set_in(const json& endpoint);
bool is_borrowed(const json& endpoint);
void set_borrowed(json& endpoint, const std::string& address);
/// Takes a borrowed address out again. Other endpoints stay as they are.
void drop_borrowed(json& endpoint);

bool is_in_subnet(const Subnet& subnet, const std::string& address);

/// What the texts of all its addresses begin with: "10.1.2." for 10.1.2.64/27.
std::string common_beginning(const Subnet& subnet);
/// How many containers a daemon can give addresses of this range, at least.
std::size_t capacity_of(const Subnet& range);

/// Up to `most` addresses of the network that are not `taken`, all from the first of these groups
/// that has any: the middle of the subnet, its start, the hosts' ranges, its end. Users set fixed
/// addresses at both ends, mostly high ones. Within a group high ones come first, as daemons give
/// the lowest that is free.
std::vector<std::string> free_addresses(const NetworkSpan& span, const std::set<std::string>& taken,
                                        std::size_t most);

}  // namespace dockherd::engine_api
