#include "agent/controllers/drain/rebalance_plan.hpp"

#include <algorithm>
#include "agent/state/task_name.hpp"
#include "placement/scheduler.hpp"

namespace dockherd::agent {

namespace {

// Whether the move has downtime, and the bytes to copy.
using MoveCost = std::pair<bool, std::uint64_t>;

/// Empty when none has fewer containers than `below`.
std::string emptiest_of(const std::vector<std::string>& hosts,
                        const std::map<std::string, std::int64_t>& counts, std::int64_t below) {
  const auto best = placement::best_host(
      hosts, [&](const std::string& host) -> std::optional<placement::HostRank> {
        const auto count = counts.find(host);
        if (count == counts.end() || count->second >= below) return std::nullopt;
        return placement::HostRank{.load = count->second};
      });
  return best == hosts.end() ? "" : *best;
}

}  // namespace

json plan_rebalance(std::map<std::string, std::int64_t> counts, const json& candidates,
                    const config::Rebalancing& bounds, ReplicaCounts replicas) {
  std::map<std::string, std::multimap<MoveCost, const json*>> leaving;
  for (const json& row : candidates) {
    const MoveCost cost(!find_text(row, "stops_because").empty(), amount_at(row, {"total_bytes"}));
    if (counts.contains(find_text(row, "from")) && (bounds.interrupts || !cost.first))
      leaving[find_text(row, "from")].emplace(cost, &row);
  }
  json moves = json::array();
  while (!leaving.empty() && std::ssize(moves) < bounds.moves) {
    const auto fullest = std::ranges::max_element(leaving, [&counts](const auto& a, const auto& b) {
      return counts.at(a.first) < counts.at(b.first);
    });
    std::int64_t& count = counts.at(fullest->first);
    auto& rows = fullest->second;
    while (!rows.empty()) {
      const json& row = *rows.extract(rows.begin()).mapped();
      std::vector<std::string> hosts = strings_in(member_at(row, {"fits"}));
      const std::string service(service_of_task_name(find_text(row, "name")));
      auto& tasks = replicas[service];
      std::erase_if(hosts, [&](const std::string& host) {
        return !service.empty() && tasks[host] >= tasks[fullest->first];
      });
      const std::string to = emptiest_of(hosts, counts, count - bounds.tolerance);
      if (to.empty()) continue;
      --tasks[fullest->first];
      ++tasks[to];
      --count;
      ++counts.at(to);
      moves.push_back(row);
      moves.back()["to"] = to;
      break;
    }
    if (rows.empty()) leaving.erase(fullest);
  }
  return moves;
}

}  // namespace dockherd::agent
