// Ranks hosts for a key by rendezvous hashing. Every agent that knows the same hosts gets the same
// order, and a host that joins or leaves changes it for few keys. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <vector>

#include "base/fnv1a.hpp"
#include "base/ids.hpp"

namespace dockherd {

/// What is ranked. Each has the hash that its first release had, because agents of all versions
/// must agree on the order.
enum class Ranking {
  agents,    ///< By id: arbiters, and the holders of a container's specification.
  replicas,  ///< By hostname: the hosts that store a record.
  homes,     ///< By hostname: where a new volume, a project or a build goes.
};

inline std::uint64_t weight_in(Ranking ranking, std::string_view key, std::string_view candidate) {
  if (ranking == Ranking::replicas) return ~fnv1a(fnv1a(fnv1a_start, candidate), key);
  const std::uint64_t of_key = fnv1a(fnv1a_start, key);
  if (ranking == Ranking::homes) return mixed(fnv1a(fnv1a(of_key, "\n"), candidate));
  return fnv1a(of_key, candidate);
}

inline std::uint64_t weight_in(Ranking ranking, std::string_view key, const NodeId& candidate) {
  return weight_in(ranking, key, std::string_view(candidate.raw()));
}

/// The first `most` of the candidates, which are hostnames or ids, best first.
template <typename Candidates>
auto rank_for(Ranking ranking, std::string_view key, const Candidates& candidates,
              std::size_t most = SIZE_MAX) {
  using Candidate = typename Candidates::value_type;
  std::vector<std::pair<std::uint64_t, const Candidate*>> weighed;
  weighed.reserve(candidates.size());
  for (const Candidate& each : candidates)
    weighed.emplace_back(weight_in(ranking, key, each), &each);
  const auto last = weighed.begin() + static_cast<std::ptrdiff_t>(std::min(most, weighed.size()));
  std::partial_sort(weighed.begin(), last, weighed.end(), [](const auto& a, const auto& b) {
    return a.first != b.first ? a.first > b.first : *b.second < *a.second;
  });
  std::vector<Candidate> ranked;
  for (auto each = weighed.begin(); each != last; ++each) ranked.push_back(*each->second);
  return ranked;
}

}  // namespace dockherd
