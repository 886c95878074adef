#include "agent/network/linked_hosts.hpp"

#include <algorithm>

namespace dockherd::agent {

void LinkedHosts::note_gone(LinkedHost host) {
  if (gone_.size() == most_gone) gone_.pop_front();
  gone_.push_back(std::move(host));
}

/// By hostname. An agent that has restarted is there before its old session has ended.
std::map<std::string, NodeId> LinkedHosts::newest_agents(const NodeTable& nodes,
                                                         const NodeId& self) const {
  const auto newness = [this](const NodeId& id) {
    const auto known = hosts_.find(id);
    return known == hosts_.end() ? 2 : known->second.succeeded_since ? 0 : 1;
  };
  std::map<std::string, NodeId> newest;
  for (const auto& [id, status] : nodes.nodes()) {
    if (id == self) continue;
    NodeId& chosen = newest.emplace(status.hostname, id).first->second;
    if (newness(id) > newness(chosen)) chosen = id;
  }
  return newest;
}

bool LinkedHosts::is_handing_over() const {
  return std::ranges::any_of(
      hosts_, [](const auto& each) { return each.second.succeeded_since.has_value(); });
}

std::vector<NodeId> LinkedHosts::update(const NodeTable& nodes, const NodeId& self, TimePoint now) {
  const std::map<std::string, NodeId> present = newest_agents(nodes, self);
  for (const auto& [hostname, id] : present) {
    const NodeStatus& status = *nodes.find(id);
    const auto address = net::plain_address(status.link_address);
    if (!address) continue;  // It has no dockherd-net, or its status has not arrived yet.
    LinkedHost& host = hosts_[id];
    const bool has_moved = host.address != *address || host.key != status.link_key;
    if (!host.hostname.empty() && has_moved) note_gone(host);
    host = LinkedHost{hostname, *address, status.link_key, std::nullopt};
  }
  std::vector<NodeId> gone;
  for (auto& [id, host] : hosts_) {
    const auto newest = present.find(host.hostname);
    if (newest != present.end() && newest->second == id) continue;
    host.away_since = host.away_since.value_or(now);
    if (newest == present.end()) {
      host.succeeded_since.reset();
      if (now - *host.away_since > kept_for) gone.push_back(id);
      continue;
    }
    // The new agent knows nothing of containers until its daemon has answered.
    if (!host.succeeded_since || !nodes.find(newest->second)->daemon_up) host.succeeded_since = now;
    const auto next = hosts_.find(newest->second);
    const bool is_elsewhere =
        next != hosts_.end() && (next->second.address != host.address ||
                                 (!next->second.key.empty() && next->second.key != host.key));
    if (is_elsewhere || now - *host.away_since > kept_for ||
        now - *host.succeeded_since >= handed_over_in)
      gone.push_back(id);
  }
  for (const NodeId& id : gone) {
    note_gone(hosts_[id]);
    hosts_.erase(id);
  }
  return gone;
}

}  // namespace dockherd::agent
