// Which host gets the next container. Pure: what is known of the herd in, host out.
//
// A bulk of N over H schedulable hosts gives each floor(N/H), and the remainder N mod H goes, one
// each, to the hosts that have the fewest containers. From counts that differ by at most one,
// counts after the bulk differ by at most one again, so remainders of successive bulks even out,
// whichever host places them.
//
// With the strategy binpack all containers go to the host that has the most, and what it refuses
// goes to the next one.
#pragma once

#include <boost/container/flat_map.hpp>
#include <cstdint>
#include <optional>
#include <random>
#include <set>

#include "agent/state/container_directory.hpp"
#include "agent/state/node_table.hpp"
#include "base/ids.hpp"

namespace dockherd::agent {

/// How many containers each host has, or will have once creates in flight have ended.
/// One block of memory, sorted by id, as a herd of 1,000 hosts is walked for every container.
using Loads = boost::container::flat_map<NodeId, std::size_t>;

/// Hosts that take new containers, with the containers that each has by the directory.
Loads schedulable_loads(const NodeTable& nodes, const ContainerDirectory& directory);

/// The share of one host in a bulk.
struct Share {
  std::uint32_t base = 0;   ///< floor(N/H), the same for every host.
  std::uint32_t extra = 0;  ///< 0 or 1: of the remainder.
};

using Shares = boost::container::flat_map<NodeId, Share>;

/// Shares of `instances` over all hosts in `loads`. Ties for the remainder are broken at random, so
/// that several hosts placing at once choose different ones. Empty when `loads` is.
Shares spread(std::uint32_t instances, const Loads& loads, std::mt19937_64& random);

/// The host that gets the next container of a bulk's remainder, but none in `excluded`. `extras` is
/// how many of that remainder each host has already. Hosts with the fewest come first, so no host
/// gets a second one before every host has a first; of these the least loaded is taken, ties broken
/// at random. Nothing when no host is left.
std::optional<NodeId> next_of_remainder(const Loads& loads, const Loads& extras,
                                        const std::set<NodeId>& excluded, std::mt19937_64& random);

/// The host that gets the next container by binpack: the one with the most containers, but none in
/// `excluded`. Of several with as many the lowest id is taken, so that all hosts fill the same one.
/// Nothing when no host is left.
std::optional<NodeId> fullest(const Loads& loads, const std::set<NodeId>& excluded);

/// Where a bulk would go.
struct Placed {
  Loads shares;               ///< What each host gets.
  std::set<NodeId> refusing;  ///< Hosts that took fewer than they were to get.
  std::uint32_t left = 0;     ///< Containers that no host takes.
};

/// Places a bulk like spread(), but each host of `loads` takes only as many as it has `room` for.
/// What one refuses goes to others, as in a real create.
Placed place_within(std::uint32_t instances, const Loads& loads, const Loads& room,
                    std::mt19937_64& random);

/// The same by binpack.
Placed pack_within(std::uint32_t instances, Loads loads, const Loads& room);

}  // namespace dockherd::agent
