#include "agent/store/split_guard.hpp"

#include "agent/state/reschedule_rules.hpp"
#include "base/contains.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

bool is_on_larger_side(const Herd& herd, const Store& store, std::vector<std::string>& lost) {
  std::vector<std::string> here;
  for (const auto& [node, status] : herd.nodes.nodes()) here.push_back(status.hostname);
  for (const LostNode& host : herd.nodes.lost(herd.clock.now())) lost.push_back(host.hostname);
  // An agent that has restarted in a split knows of the other side only by its records.
  std::set<std::string> keepers;
  for (const Store::Version& record : store.all())
    keepers.insert(record->hosts.begin(), record->hosts.end());
  for (const std::string& host : keepers)
    if (!contains(here, host) && !contains(lost, host) && !store.is_forgotten(host))
      lost.push_back(host);
  // The first of two hosts wins a tie, but not if it may have been forgotten while it was down.
  return (lost.empty() || store.has_met_a_peer()) && may_reschedule(here, lost);
}

Result<void> may_create_record(const Herd& herd, const Store& store, const std::string& key) {
  std::vector<std::string> lost;
  if (store.find(key) != nullptr || is_on_larger_side(herd, store, lost)) return {};
  return Error(errc::declined, "too many hosts are lost to create " + key + ": " +
                                   shortened(join(lost), 200) +
                                   " (\"dockherd forget\" those that are gone for good)");
}

}  // namespace dockherd::agent
