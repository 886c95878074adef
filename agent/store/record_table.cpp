#include "agent/store/record_table.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "agent/store/agent_steps.hpp"

namespace dockherd::agent {

namespace {

constexpr const char* topic_records = "cards";
constexpr std::size_t records_notice_bytes = 256u << 10;
constexpr std::chrono::milliseconds between_notices{25};
constexpr std::chrono::seconds records_look{2};
/// In a larger herd, progress is announced less often.
constexpr std::chrono::milliseconds news_delay{100}, news_delay_per_host{10};

}  // namespace

RecordTable::RecordTable(Herd& herd, Replicas& replicas) : herd_(herd), replicas_(replicas) {
  herd.events.peer_needs_state.connect(std::bind_front(&RecordTable::met, this));
  herd.events.on_notice(
      topic_records, [this](const NodeId&, const std::string& body) { return take_notice(body); });
  herd_.tasks.spawn("records", keep());
}

RecordTable::Version RecordTable::find(const std::string& key) const {
  const auto found = known_.find(key);
  return found == known_.end() || found->second.record->body.is_null() ? nullptr
                                                                       : found->second.record;
}

Record RecordTable::last_of(const std::string& key) const {
  return known_.contains(key) ? *known_.at(key).record : Record();
}

std::vector<RecordTable::Version> RecordTable::all(const std::string& prefix) const {
  std::vector<Version> records;
  for (auto each = known_.lower_bound(prefix);
       each != known_.end() && each->first.starts_with(prefix); ++each) {
    if (!each->second.record->body.is_null()) records.push_back(each->second.record);
  }
  return records;
}

std::vector<std::string> RecordTable::in_doubt() const {
  std::vector<std::string> keys;
  for (const auto& [key, known] : known_)
    if (!known.record->is_sure) keys.push_back(key);
  return keys;
}

void RecordTable::learn(Record record) {
  if (record.key.empty()) return;
  if (record.is_void) replicas_.drop(record);
  const auto rank = [](const Record& each) {
    return std::tie(each.stamp, each.is_void, each.is_sure);
  };
  Known& known = known_[record.key];
  known.heard = herd_.clock.now();
  if (known.record && rank(record) <= rank(*known.record)) return;
  known.record = std::make_shared<const Record>(std::move(record));
  changed.emit();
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
      if (const auto known = known_.find(*keys.begin()); known != known_.end())
        list.append(list.empty() ? "[" : ",").append(dump_json(*known->second.record));
    }
    if (list.empty()) break;
    list += "]";
    peer ? herd_.bus.notify(*peer, topic_records, list) : herd_.bus.notify_all(topic_records, list);
    if (!keys.empty()) co_await herd_.clock.sleep_for(between_notices);
  }
}

Result<void> RecordTable::take_notice(const std::string& body) {
  const auto records = parse_json(body);
  const auto ignore = [this](const Error& error) {
    herd_.log->warn("a notice of records is ignored error={}", loggable(error.message, 256));
  };
  if (!records) {
    ignore(records.error());
    return {};
  }
  for (const json& each : *records) {
    auto record = record_from(each, "a record");
    record ? learn(std::move(*record)) : ignore(record.error());
  }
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
  co_await replicas_.load();
  std::set<std::string> loaded;
  for (const Record* record : replicas_.records()) {
    loaded.insert(record->key);
    learn(*record);
  }
  co_await tell(std::move(loaded), std::nullopt);
  for (;;) {
    co_await herd_.clock.sleep_for(records_look);
    if (known_.empty() && replicas_.empty()) continue;
    compare_copies();
    forget_old();
    if (herd_.own_status().daemon_up) co_await replicas_.tidy();
  }
}

void RecordTable::compare_copies() {
  for (const Record* copy : replicas_.records(2 * records_look)) {
    const auto known = known_.find(copy->key);
    // Its writer died before announcing the outcome.
    if (known == known_.end() ? !copy->body.is_null() : copy->stamp > known->second.record->stamp)
      announce(*copy, true);
    if (known != known_.end() && known->second.record->is_void)
      replicas_.drop(*known->second.record);
  }
  for (const Record* copy : replicas_.records(2 * record_memory)) {
    const Version newest = find(copy->key);
    if (newest && newest->is_sure && !newest->all_hosts().contains(herd_.settings.hostname))
      replicas_.drop(*newest);
  }
}

/// Also records that were removed while this agent was cut off: their hosts have said nothing of
/// them since.
void RecordTable::forget_old() {
  const TimePoint now = herd_.clock.now();
  const std::set<std::string> present = working_hosts(herd_);
  std::erase_if(known_, [&](const auto& each) {
    const Known& known = each.second;
    const auto is_silent = [&](const std::string& host) {
      return present.contains(host) && met_.contains(host) && met_[host] > known.heard &&
             now - met_[host] > 10 * records_look;
    };
    return now - known.heard > record_memory &&
           !known.record->is_lasting_removal(wall_seconds(herd_)) &&
           (known.record->body.is_null() || std::ranges::all_of(known.record->hosts, is_silent));
  });
}

}  // namespace dockherd::agent
