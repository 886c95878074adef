// Which of the hosts that fit gets the next container. Creates, moves, rebalancing and jobs all
// decide by this order. Pure.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>

namespace dockherd::placement {

/// `spread`: the host with the fewest containers. `binpack`: the one with the most that has room.
enum class Strategy { spread, binpack };

/// Compared member by member; the least is the best.
struct HostRank {
  bool is_avoided = false;   ///< A preference speaks against it, or the last attempt failed there.
  std::size_t replicas = 0;  ///< What it has got of the same request.
  std::int64_t load = 0;     ///< Its containers, or task slots; negative to fill hosts up.
  std::uint64_t tie_breaker = 0;

  auto operator<=>(const HostRank&) const = default;
};

/// The best of `hosts`, and the first of equal ones; end() when none fits. `rank_of` returns
/// nothing for a host that does not fit.
template <typename Hosts, typename RankOf>
auto best_host(const Hosts& hosts, RankOf rank_of) {
  auto best = hosts.end();
  HostRank least;
  for (auto host = hosts.begin(); host != hosts.end(); ++host) {
    const std::optional<HostRank> rank = rank_of(*host);
    if (!rank || (best != hosts.end() && *rank >= least)) continue;
    best = host;
    least = *rank;
  }
  return best;
}

}  // namespace dockherd::placement
