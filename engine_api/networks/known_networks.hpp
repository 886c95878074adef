// What the hosts' lists of networks say, for a new network or one that other hosts get, too. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "engine_api/herd/herd_port.hpp"
#include "engine_api/herd/host_answer.hpp"
#include "engine_api/networks/address_ranges.hpp"
#include "engine_api/networks/network_span.hpp"

namespace dockherd::engine_api {

struct KnownNetworks {
  std::set<std::string>
      holders;  ///< Hostnames: they have a network of the name that was looked for.
  /// Its span, with the ranges that any of them knows of. Nothing: it is host-local.
  std::optional<NetworkSpan> span;
  std::vector<Subnet> subnets;  ///< Of all networks, and what the hosts reach otherwise.
  std::set<std::uint32_t> vnis;
};

/// `lists`: answers to GET /networks. If hosts have different networks of that name, the span is
/// the one with `preferred_vni`, or else the first host's.
KnownNetworks read_networks(std::span<const HostAnswer> lists, const std::string& name,
                            const std::vector<HerdNode>& hosts, std::uint32_t preferred_vni = 0);

/// One that no network has. `moment` differs from one call to the next.
std::uint32_t choose_vni(const std::string& name, std::int64_t moment,
                         const std::set<std::uint32_t>& taken);

}  // namespace dockherd::engine_api
