#include "agent/store/record_table.hpp"

#include <algorithm>
#include <utility>

#include "agent/store/agent_steps.hpp"

namespace dockherd::agent {

namespace {

constexpr const char* topic_records = "cards";
constexpr std::size_t records_notice_bytes = 256u << 10;
constexpr std::chrono::milliseconds between_notices{25};
constexpr std::chrono::seconds records_look{2};
/// For this long every peer that joins is told of a void removal. Later it has to ask.
constexpr std::chrono::minutes removal_announced_for{10};
constexpr std::chrono::minutes stray_copy_lifetime{20};
/// In a larger herd, progress is announced less often.
constexpr std::chrono::milliseconds news_delay{100}, news_delay_per_host{10};

}  // namespace

RecordTable::RecordTable(Herd& herd, Replicas& replicas, Tombstones& tombstones, DiskWatcher& disk)
    : herd_(herd), replicas_(replicas), tombstones_(tombstones), disk_(disk) {
  herd.events.peer_needs_state.connect(std::bind_front(&RecordTable::met, this));
  herd.events.on_notice(topic_records, std::bind_front(&RecordTable::take_notice, this));
  herd_.tasks.spawn("records", keep());
}

RecordTable::Version RecordTable::find(const std::string& key) const {
  const auto found = known_.find(key);
  return found == known_.end() || found->second.record->body.is_null() ? nullptr
                                                                       : found->second.record;
}

Record RecordTable::last_of(const std::string& key) const {
  const Record* const record = newest(key);
  return record == nullptr ? Record() : *record;
}

const Record* RecordTable::newest(const std::string& key) const {
  const auto found = known_.find(key);
  return found == known_.end() ? tombstones_.find(key) : found->second.record.get();
}

std::vector<RecordTable::Version> RecordTable::with_replicas() const {
  std::vector<Version> records;
  for (const auto& [key, known] : known_) {
    if (!known.record->is_void) records.push_back(known.record);
  }
  return records;
}

std::vector<RecordTable::Version> RecordTable::all(const std::string& prefix) const {
  std::vector<Version> records;
  for (auto each = known_.lower_bound(prefix);
       each != known_.end() && each->first.starts_with(prefix); ++each) {
    if (!each->second.record->body.is_null()) records.push_back(each->second.record);
  }
  return records;
}

/// Returns whether the version was new.
bool RecordTable::merge(Record record) {
  if (record.key.empty()) return false;
  const Record* const before = newest(record.key);
  // Earlier releases declare a version void when the first of its two hosts has lost its copy. A
  // real removal has a stamp of its own.
  if (record.is_void && before != nullptr && !before->body.is_null() &&
      before->stamp == record.stamp && record.hosts.size() < replicas_of_a_record) {
    replicas_.distrust(record.key);
    return false;
  }
  if (known_.contains(record.key)) known_[record.key].heard = herd_.clock.now();
  if (before != nullptr && !record.supersedes(*before)) return false;
  record.is_void ? tombstones_.put(record) : tombstones_.erase(record.key);
  const Record* const copy = replicas_.find(record.key);
  // If both sides of a split have created the record, no removal would reach the other's copies.
  const bool has_lost = copy != nullptr && record.is_sure && record.is_unrelated_to(*copy) &&
                        !record.all_hosts().contains(herd_.settings.hostname);
  if (record.is_void || has_lost) replicas_.drop(record);
  Known& known = known_[record.key];
  known = {std::make_shared<const Record>(std::move(record)), herd_.clock.now()};
  return true;
}

void RecordTable::learn(Record record) {
  if (merge(std::move(record))) changed.emit();
}

void RecordTable::announce(Record record, bool is_urgent) {
  if (is_urgent) {
    herd_.bus.notify_all(topic_records, "[" + dump_json(record) + "]");
  } else {
    if (untold_.empty()) herd_.tasks.spawn("records", tell_later());
    untold_.insert(record.key);
  }
  learn(std::move(record));
}

asio::awaitable<void> RecordTable::tell_later() {
  co_await herd_.clock.sleep_for(news_delay +
                                 news_delay_per_host * std::ssize(herd_.nodes.nodes()));
  co_await tell(std::exchange(untold_, {}), std::nullopt);
}

/// Without a peer it tells all. Sends in pieces, as the bus drops a link with too much unsent.
asio::awaitable<void> RecordTable::tell(std::set<std::string> keys, std::optional<NodeId> peer) {
  while (!keys.empty()) {
    std::string list;
    for (; !keys.empty() && list.size() < records_notice_bytes; keys.erase(keys.begin())) {
      if (const Record* const record = newest(*keys.begin()))
        list.append(list.empty() ? "[" : ",").append(dump_json(*record));
    }
    if (list.empty()) break;
    list += "]";
    peer ? herd_.bus.notify(*peer, topic_records, list) : herd_.bus.notify_all(topic_records, list);
    if (!keys.empty()) co_await herd_.clock.sleep_for(between_notices);
  }
}

Result<void> RecordTable::take_notice(const NodeId& peer, const std::string& body) {
  const auto records = parse_json(body);
  const auto ignore = [this](const Error& error) {
    herd_.log->warn("a notice of records is ignored error={}", loggable(error.message, 256));
  };
  if (!records) {
    ignore(records.error());
    return {};
  }
  std::set<std::string> missed_removals;
  bool has_changed = false;
  for (const json& each : *records) {
    auto record = record_from(each, "a record");
    if (!record) {
      ignore(record.error());
      continue;
    }
    if (const Record* const own = newest(record->key);
        own != nullptr && own->body.is_null() && !record->is_void && own->supersedes(*record))
      missed_removals.insert(record->key);
    has_changed |= merge(std::move(*record));
  }
  if (has_changed) changed.emit();
  if (!missed_removals.empty())
    herd_.tasks.spawn("records", tell(std::move(missed_removals), peer));
  return {};
}

void RecordTable::met(const NodeId& peer) {
  ++meetings_;
  met_[herd_.hostname_of(peer)] = herd_.clock.now();
  std::set<std::string> keys;
  for (const auto& [key, known] : known_) {
    if (known.record->all_hosts().contains(herd_.settings.hostname)) keys.insert(key);
  }
  if (!keys.empty()) herd_.tasks.spawn("records", tell(std::move(keys), peer));
}

asio::awaitable<void> RecordTable::keep() {
  co_await tombstones_.load();
  std::set<std::string> loaded;
  // Peers may have announced records in the meantime that these tombstones remove.
  for (const Version& record : with_replicas()) {
    const Record* const tombstone = tombstones_.find(record->key);
    if (tombstone != nullptr && merge(*tombstone)) loaded.insert(record->key);
  }
  co_await disk_.load();
  co_await replicas_.load();
  for (const Record* record : replicas_.records()) {
    loaded.insert(record->key);
    merge(replicas_.whole(record->key));
  }
  if (!loaded.empty()) changed.emit();
  co_await tell(std::move(loaded), std::nullopt);
  for (;;) {
    co_await herd_.clock.sleep_for(records_look);
    co_await disk_.save_changes();
    if (known_.empty() && replicas_.empty()) continue;
    compare_copies();
    check_unmentioned();
    std::erase_if(known_, [now = herd_.clock.now()](const auto& each) {
      return each.second.record->is_void && now - each.second.heard > removal_announced_for;
    });
    co_await replicas_.tidy();
  }
}

void RecordTable::compare_copies() {
  const std::string& self = herd_.settings.hostname;
  // Promises must not delay this: another writer may keep retrying until it hears of the version.
  for (const Record* copy : replicas_.versions_older_than(2 * records_look)) {
    const Record* const known = newest(copy->key);
    if (known == nullptr || copy->supersedes(*known))
      announce(replicas_.whole(copy->key), true);  // Its writer died before announcing the outcome.
  }
  for (const Record* copy : replicas_.records(2 * records_look)) {
    const Record* const known = newest(copy->key);
    if (known != nullptr && known->is_void) replicas_.drop(*known);
  }
  for (const Record* copy : replicas_.records(stray_copy_lifetime)) {
    const Record* const known = newest(copy->key);
    if (known != nullptr && known->is_sure && !known->all_hosts().contains(self))
      replicas_.drop(*known);
  }
  for (const Version& record : with_replicas()) {
    if (record->is_sure && std::ranges::contains(record->hosts, self)) replicas_.catch_up(*record);
  }
}

/// A host that this agent meets announces all of its records. If it leaves one out, it has lost
/// that record or has removed it. Sending it the record refills it, or gets the tombstone in reply.
void RecordTable::check_unmentioned() {
  const TimePoint now = herd_.clock.now();
  std::map<std::string, std::set<std::string>> keys_by_host;
  for (auto& [key, known] : known_) {
    const TimePoint heard = known.heard;
    for (const std::string& host : known.record->hosts) {
      const auto met = met_.find(host);
      if (known.record->is_void || met == met_.end() || met->second <= heard ||
          now - met->second < 2 * records_look)
        continue;
      keys_by_host[host].insert(key);
      known.heard = now;
    }
  }
  for (const auto& [host, keys] : keys_by_host) {
    for (const NodeId& peer : herd_.nodes.named(host))
      herd_.tasks.spawn("records", tell(keys, peer));
  }
}

}  // namespace dockherd::agent
