#include "agent/controllers/services/swarm_hosts.hpp"

#include <algorithm>

#include "agent/controllers/leader.hpp"
#include "agent/controllers/services/swarm_ids.hpp"

namespace dockherd::agent {

namespace {

/// A daemon that restarts answers again by then.
constexpr std::chrono::seconds daemon_returns_within{10};
/// A drain is noted in the record a moment before the host is cordoned.
constexpr std::chrono::seconds drain_begins_within{5};
/// A service with one replica may not expect to run twice. This outlasts an outage of 8 s and the
/// reconnection after it.
constexpr std::chrono::seconds single_replica_patience{12};

void describe(ServiceHost& host, const NodeStatus& status) {
  host.address = status.host_address.empty() ? status.address.substr(0, status.address.rfind(':'))
                                             : status.host_address;
  host.is_schedulable = status.schedulable;
  host.is_disk_full = status.is_disk_full;
  host.engine_labels = status.labels;
  host.system = status.facts.os_type;
  host.architecture = status.facts.architecture;
  host.capacity.memory_bytes = status.memory_bytes;
  host.capacity.nano_cpus = status.cpus * 1'000'000'000;
}

}  // namespace

SwarmHosts::SwarmHosts(Herd& herd, Store& store, ServiceBook& book, ControlLoop& loop)
    : herd_(herd), store_(store), book_(book), loop_(loop) {
  herd.events.peer_joined.connect([this](const NodeId& peer) {
    last_join_ = herd_.clock.now();
    away_since_.erase(herd_.hostname_of(peer));
  });
  loop.add("drained node", [this] { return forget_ended_drain(); }).woken_by(store.changed());
}

std::string SwarmHosts::leader() const {
  const std::string* first = nullptr;
  for (const auto& [node, status] : herd_.nodes.nodes()) {
    if (status.runs_services && status.daemon_up && (first == nullptr || status.hostname < *first))
      first = &status.hostname;
  }
  return first == nullptr ? "" : *first;
}

bool SwarmHosts::leads() const {
  return !herd_.stopping && herd_.clock.now() - herd_.started >= records_known_after &&
         leader() == herd_.settings.hostname;
}

/// An agent that has said goodbye is probably being upgraded, while its containers run.
Presence SwarmHosts::presence_of(const std::string& host, const NodeStatus* status,
                                 const std::vector<LostNode>& lost) {
  if (status != nullptr && status->daemon_up && status->runs_services) {
    away_since_.erase(host);
    return Presence::up;
  }
  const TimePoint now = herd_.clock.now();
  const auto known = std::ranges::find(lost, host, &LostNode::hostname);
  if (status == nullptr && (store_.is_forgotten(host) || (known != lost.end() && known->forgotten)))
    return Presence::forgotten;
  TimePoint since = away_since_.try_emplace(host, now).first->second;
  Duration patience = herd_.settings.lost_task_after;
  if (status != nullptr) patience = std::min<Duration>(patience, daemon_returns_within);
  if (known != lost.end()) {
    since = known->since;
    patience = herd_.settings.reschedule_after;
  }
  // When a split heals, the hosts of the other side return one by one.
  const bool may_be_returning = now < last_join_ + herd_.settings.reschedule_after;
  return now < since + patience || may_be_returning ? Presence::away : Presence::lost;
}

ServiceHosts SwarmHosts::all() {
  const TimePoint now = herd_.clock.now();
  const std::vector<LostNode> lost = herd_.nodes.lost(now, NodeTable::Forgotten::included);
  std::map<std::string, const NodeStatus*> statuses;
  for (const std::string& host : book_.used_hosts()) statuses[host] = nullptr;
  for (const LostNode& host : herd_.nodes.missing(herd_.listed_hosts, now))
    statuses[host.hostname] = nullptr;
  for (const auto& [node, status] : herd_.nodes.nodes()) {
    // For a moment a restarted agent is listed twice.
    if (const NodeStatus*& known = statuses[status.hostname]; known == nullptr || !known->daemon_up)
      known = &status;
  }
  auto swarm = store_.read<SwarmRecord>(swarm_key);
  ServiceHosts hosts;
  for (const auto& [name, status] : statuses) {
    ServiceHost& host = hosts[name];
    host.name = name;
    host.id = node_id_of(name);
    host.presence = presence_of(name, status, lost);
    if (const auto loss = std::ranges::find(lost, name, &LostNode::hostname); loss != lost.end())
      host.was_just_lost =
          host.presence == Presence::lost && now < loss->since + single_replica_patience;
    if (status != nullptr) describe(host, *status);
    if (!swarm || !swarm->nodes.contains(name)) continue;
    host.labels = swarm->nodes[name].labels;
    host.is_drained = swarm->nodes[name].is_drained && (status == nullptr || !status->schedulable);
  }
  return hosts;
}

/// After `dockherd uncordon` the next cordon must not count as a drain.
std::optional<Duration> SwarmHosts::forget_ended_drain() {
  const Store::Version record = store_.find(swarm_key);
  const std::string& own = herd_.settings.hostname;
  const bool is_noted = record && member_at(record->body, {"nodes", own, "is_drained"}) == true;
  if (!is_noted || !herd_.own_status().schedulable || herd_.may_be_off) {
    back_since_.reset();
  } else if (!back_since_) {
    back_since_ = herd_.clock.now();
  } else if (herd_.clock.now() - *back_since_ >= drain_begins_within) {
    const RecordEdit edit = [own](json& body) {
      if (member_at(body, {"nodes"}).contains(own)) body["nodes"][own]["is_drained"] = false;
      return Result<void>();
    };
    loop_.begin(swarm_key, store_.try_change(swarm_key, edit, true));
  }
  return is_noted ? std::optional<Duration>(std::chrono::seconds(1)) : std::nullopt;
}

}  // namespace dockherd::agent
