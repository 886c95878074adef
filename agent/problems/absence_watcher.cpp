#include "agent/problems/absence_watcher.hpp"

#include <algorithm>

namespace dockherd::agent {

namespace {

constexpr std::size_t max_remembered_hosts = 1'000;
constexpr std::chrono::seconds departure_reported_within{4};

}  // namespace

AbsenceWatcher::AbsenceWatcher(Herd& herd, const Store& store, ServiceBook& services,
                               const ProblemBook& book)
    : herd_(herd), store_(store), services_(services), book_(book) {
  herd.events.peer_departed.connect([this](const DepartedPeer& peer) {
    const TimePoint now = herd_.clock.now();
    std::erase_if(recent_departures_, [now](const auto& each) {
      return now - each.second >= departure_reported_within;
    });
    recent_departures_[peer.hostname] = now;
    if (herd_.nodes.named(peer.hostname).empty() && departed_.size() < max_remembered_hosts)
      departed_[peer.hostname] = {
          peer.said_goodbye ? AbsentHost::Reason::stopped : AbsentHost::Reason::lost,
          "it has stopped answering"};
  });
  herd.events.peer_joined.connect([this](const NodeId& peer) {
    departed_.erase(herd_.hostname_of(peer));
    forgotten_.erase(herd_.hostname_of(peer));
  });
  herd.events.host_forgotten.connect([this](const std::string& host, bool& was_awaited) {
    if (!departed_.contains(host) && !absent_hosts().contains(host)) return;
    was_awaited = true;
    departed_.erase(host);
    forgotten_.insert(host);
  });
}

AbsentHosts AbsenceWatcher::absent_hosts() const {
  using Reason = AbsentHost::Reason;
  AbsentHosts absent = departed_;
  for (const LostNode& host : herd_.nodes.lost(herd_.clock.now()))
    absent[host.hostname] = {Reason::lost, host.reason};
  // The ledger remembers what this agent has not seen, and keeps a problem's kind from changing.
  for (const LedgerEntry& entry : book_.ledger().entries) {
    const bool is_lost = entry.problem.kind == problem_kinds::host_lost.name;
    if (!entry.is_open() || (!is_lost && entry.problem.kind != problem_kinds::host_missing.name))
      continue;
    AbsentHost& host =
        absent.try_emplace(entry.problem.subject, AbsentHost{Reason::unseen, "it does not answer"})
            .first->second;
    if (is_lost != (host.reason == Reason::lost))
      host.reason = is_lost ? Reason::lost : Reason::unseen;
  }
  const std::vector<std::string>& listed = herd_.listed_hosts;
  for (const std::string& host : listed)
    absent.try_emplace(
        host, AbsentHost{Reason::unseen, "it is in the herd's list of hosts, and does not answer"});
  for (const auto& [node, status] : herd_.nodes.nodes()) absent.erase(status.hostname);
  for (auto& [name, host] : absent) {
    const auto left = recent_departures_.find(name);
    host.has_just_left = left != recent_departures_.end() &&
                         herd_.clock.now() - left->second < departure_reported_within;
    host.is_listed = std::ranges::contains(listed, name);
    host.is_needed =
        host.reason == Reason::lost || host.is_listed || services_.used_hosts().contains(name);
  }
  std::erase_if(absent, [&](const auto& each) {
    const bool was_removed = !listed.empty() && !each.second.is_needed;
    return was_removed || forgotten_.contains(each.first) || store_.is_forgotten(each.first);
  });
  return absent;
}

}  // namespace dockherd::agent
