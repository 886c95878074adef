#include "agent/state/placement.hpp"

#include <algorithm>
#include <limits>
#include "placement/scheduler.hpp"

namespace dockherd::agent {

namespace {

using placement::HostRank;

/// Hosts that can take more containers of a bulk.
struct OpenNodes {
  Loads loads;   // Including what they have got of this bulk.
  Loads extras;  // What they have got beyond their equal shares.

  void give_one(const NodeId& node, const Loads& room, Placed& placed) {
    --placed.left;
    ++extras.at(node);
    ++loads.at(node);
    if (++placed.shares.at(node) < room.at(node)) return;
    loads.erase(node);
    extras.erase(node);
  }

  /// The hosts with the fewest extras: each gets one before any other host does.
  std::vector<NodeId> next() const {
    std::vector<NodeId> nodes;
    std::size_t fewest = std::numeric_limits<std::size_t>::max();
    for (const auto& [node, has] : extras) fewest = std::min(fewest, has);
    for (const auto& [node, has] : extras)
      if (has == fewest) nodes.push_back(node);
    return nodes;
  }
};

}  // namespace

Loads schedulable_loads(const NodeTable& nodes, const ContainerDirectory& directory) {
  Loads loads;
  loads.reserve(nodes.nodes().size());
  for (const auto& [node, status] : nodes.nodes()) {
    if (!status.schedulable || !status.daemon_up) continue;
    loads.emplace_hint(loads.end(), node, directory.count(node));  // Both are in order.
  }
  return loads;
}

Shares spread(std::uint32_t instances, const Loads& loads, std::mt19937_64& random) {
  Shares shares;
  if (loads.empty()) return shares;
  const auto nodes = static_cast<std::uint32_t>(loads.size());
  std::vector<std::pair<HostRank, NodeId>> candidates;
  candidates.reserve(loads.size());
  shares.reserve(loads.size());
  for (const auto& [node, load] : loads) {
    shares.emplace_hint(shares.end(), node, Share{instances / nodes, 0});  // Both are in order.
    candidates.emplace_back(HostRank{false, 0, static_cast<std::int64_t>(load), random()}, node);
  }
  const auto remainder = static_cast<std::ptrdiff_t>(instances % nodes);
  std::partial_sort(candidates.begin(), candidates.begin() + remainder, candidates.end());
  for (std::ptrdiff_t i = 0; i < remainder; ++i) {
    shares[candidates[static_cast<std::size_t>(i)].second].extra = 1;
  }
  return shares;
}

std::optional<NodeId> next_of_remainder(const Loads& loads, const Loads& extras,
                                        const std::set<NodeId>& excluded, std::mt19937_64& random) {
  const auto best = placement::best_host(loads, [&](const auto& host) -> std::optional<HostRank> {
    if (excluded.contains(host.first)) return std::nullopt;
    const auto has = extras.find(host.first);
    return HostRank{false, has == extras.end() ? 0 : has->second,
                    static_cast<std::int64_t>(host.second), random()};
  });
  return best == loads.end() ? std::nullopt : std::optional(best->first);
}

std::optional<NodeId> fullest(const Loads& loads, const std::set<NodeId>& excluded) {
  const auto best = placement::best_host(loads, [&](const auto& host) -> std::optional<HostRank> {
    if (excluded.contains(host.first)) return std::nullopt;
    return HostRank{.load = -static_cast<std::int64_t>(host.second)};
  });
  return best == loads.end() ? std::nullopt : std::optional(best->first);
}

Placed place_within(std::uint32_t instances, const Loads& loads, const Loads& room,
                    std::mt19937_64& random) {
  Placed placed;
  placed.left = instances;
  OpenNodes open;
  for (const auto& [node, share] : spread(instances, loads, random)) {
    const std::uint32_t wanted = share.base + share.extra;
    const auto got = static_cast<std::uint32_t>(std::min<std::size_t>(wanted, room.at(node)));
    placed.left -= got;
    placed.shares[node] = got;
    if (got < wanted) placed.refusing.insert(node);
    if (got == room.at(node)) continue;
    open.loads[node] = loads.at(node) + got;
    open.extras[node] = share.extra;
  }
  while (placed.left > 0 && !open.loads.empty()) {
    // While there is one for each of the next hosts, each gets one, in whatever order.
    const std::vector<NodeId> next = open.next();
    if (next.size() > placed.left) {
      open.give_one(*next_of_remainder(open.loads, open.extras, {}, random), room, placed);
      continue;
    }
    for (const NodeId& node : next) open.give_one(node, room, placed);
  }
  if (placed.left > 0)
    for (const auto& [node, has] : loads) placed.refusing.insert(node);
  return placed;
}

Placed pack_within(std::uint32_t instances, Loads loads, const Loads& room) {
  Placed placed;
  placed.left = instances;
  for (const auto& [node, has] : loads) placed.shares[node] = 0;
  while (const auto node = placed.left == 0 ? std::nullopt : fullest(loads, {})) {
    const auto got = static_cast<std::uint32_t>(std::min<std::size_t>(placed.left, room.at(*node)));
    placed.shares[*node] = got;
    placed.left -= got;
    if (placed.left > 0) placed.refusing.insert(*node);
    loads.erase(*node);
  }
  return placed;
}

}  // namespace dockherd::agent
