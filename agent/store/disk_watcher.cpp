#include "agent/store/disk_watcher.hpp"

#include "agent/store/agent_steps.hpp"
#include "base/hex.hpp"

namespace dockherd::agent {

namespace {

constexpr const char* topic_disk = "disk";

}  // namespace

bool has_lost_writes(const DiskMark& at_start, const DiskMark& now, const DiskMark& seen) {
  if (seen.sequence == 0) return false;
  // If this agent has changed the id, it already knows of the loss.
  if (seen.id != now.id) return now.id == at_start.id;
  return seen.sequence > (seen.agent == now.agent ? now : at_start).sequence;
}

DiskWatcher::DiskWatcher(Herd& herd, LocalStore& local) : herd_(herd), local_(local) {
  if (!local.has_database()) return;
  herd.events.peer_needs_state.connect(std::bind_front(&DiskWatcher::tell, this));
  herd.events.on_notice(topic_disk, std::bind_front(&DiskWatcher::take_notice, this));
}

asio::awaitable<void> DiskWatcher::load() {
  if (!local_.has_database()) co_return;
  const auto entries = co_await local_.load(stored_disk);
  for (const LocalEntry& entry : *entries) {
    if (auto stored = struct_from<DiskState>(json_or_null(entry.text), entry.name))
      state_ = *std::move(stored);
  }
  state_.own.agent = herd_.self().hex();
  if (state_.own.id.empty()) state_.own.id = state_.own.agent;
  state_.hostnames.insert(herd_.settings.hostname);
  at_start_ = saved_ = state_.own;
  is_loaded_ = true;
  for (const auto& [peer, status] : herd_.nodes.nodes()) tell(peer);
  for (const auto& [peer, body] : std::exchange(early_notices_, {})) take_notice(peer, body);
}

void DiskWatcher::tell(const NodeId& peer) {
  if (!is_loaded_ || peer == herd_.self()) return;
  const auto seen = state_.peers.find(herd_.hostname_of(peer));
  const json notice{{"own", saved_},
                    {"yours", seen == state_.peers.end() ? DiskMark() : seen->second}};
  herd_.bus.notify(peer, topic_disk, dump_json(notice));
}

Result<void> DiskWatcher::take_notice(const NodeId& peer, const std::string& body) {
  if (!is_loaded_) {
    early_notices_[peer] = body;
    return {};
  }
  const json notice = json_or_null(body);
  const auto theirs = struct_from<DiskMark>(member_at(notice, {"own"}), "own");
  const auto seen = theirs ? struct_from<DiskMark>(member_at(notice, {"yours"}), "yours") : theirs;
  if (!seen) return seen.error();
  const std::string host = herd_.hostname_of(peer);
  if (has_lost_writes(at_start_, state_.own, *seen)) {
    herd_.log->warn("this host's disk is new or outdated, catching up reported_by={}",
                    loggable(host));
    state_.generation = state_.own.id = hex_of(herd_.random());
    to_tell_.merge(storing_hosts());
  }
  checked_by_.insert_or_assign(host, peer);
  if (theirs->sequence == 0) return {};
  if (DiskMark& known = state_.peers[host];
      known.id != theirs->id || known.sequence < theirs->sequence) {
    known = *theirs;
    has_changed_ = true;
  }
  return {};
}

void DiskWatcher::note_write(const std::vector<std::string>& hosts) {
  if (is_loaded_) to_tell_.insert(hosts.begin(), hosts.end());
}

asio::awaitable<void> DiskWatcher::save_changes() {
  if (!std::exchange(has_changed_, false) && to_tell_.empty()) co_return;
  std::set<std::string> hosts = std::exchange(to_tell_, {});
  if (!hosts.empty()) ++state_.own.sequence;
  const DiskMark mark = state_.own;
  if (auto done = co_await local_.write(stored_disk, stored_disk.prefix, state_); !done) {
    has_changed_ = true;
    to_tell_.merge(hosts);
    co_return;
  }
  saved_ = mark;
  for (const auto& [peer, status] : herd_.nodes.nodes()) {
    if (hosts.contains(status.hostname)) tell(peer);
  }
}

bool DiskWatcher::is_checked_by(const std::string& host) const {
  if (host == herd_.settings.hostname) return false;
  if (!local_.has_database() || checked_by_.contains(host)) return true;
  return std::ranges::any_of(herd_.nodes.named(host), [this](const NodeId& peer) {
    const NodeStatus& status = *herd_.nodes.find(peer);
    return status.is_after_0_1 && !status.has_database;
  });
}

std::set<std::string> DiskWatcher::storing_hosts() const {
  std::set<std::string> hosts = working_hosts(herd_);
  if (is_loaded_) hosts.insert(herd_.settings.hostname);
  for (const auto& [host, peer] : checked_by_) {
    if (herd_.nodes.find(peer) != nullptr) hosts.insert(host);
  }
  return hosts;
}

}  // namespace dockherd::agent
