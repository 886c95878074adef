// Chooses the addresses of herd-wide networks: a subnet for each network, and in it a
// range for each host, from which its daemon gives addresses by itself. Pure.
#pragma once

#include <boost/asio/ip/network_v4.hpp>
#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

namespace dockherd::engine_api {

using Subnet = boost::asio::ip::network_v4;

/// "10.77.0.0/16"; nothing for anything else.
std::optional<Subnet> parse_subnet(std::string_view text);

bool overlap(const Subnet& one, const Subnet& other);

/// A private subnet for the network of that name that overlaps none of `taken`. Different names
/// mostly get different ones, also when two networks are created at once. Nothing when all are
/// taken.
std::optional<Subnet> choose_subnet(std::string_view network, const std::vector<Subnet>& taken);

/// A host's range in `subnet`, for a network on that many hosts. It overlaps none of `taken`, and
/// never has the subnet's first addresses: people give these out themselves. As long as there is
/// room, the first half and the end are left free for such addresses. Different hosts mostly get
/// different ranges, also when they do not know of each other. Nothing when there is no room.
std::optional<Subnet> choose_range(const Subnet& subnet, const std::vector<Subnet>& taken,
                                   std::size_t hosts, std::string_view host);

}  // namespace dockherd::engine_api
