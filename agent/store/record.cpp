#include "agent/store/record.hpp"

#include <algorithm>

#include "agent/state/reschedule_rules.hpp"
#include "base/ranking.hpp"

namespace dockherd::agent {

namespace {

/// A change of hosts that reached only a new host, of a record that has been removed since: most of
/// the former hosts have answered, and none has a copy.
bool is_left_over(const Record& record, const std::set<std::string>& with,
                  const std::set<std::string>& without) {
  const auto among = [&record](const std::set<std::string>& hosts) {
    return std::ranges::count_if(
        record.former, [&hosts](const std::string& host) { return hosts.contains(host); });
  };
  return !record.is_sure && among(with) == 0 && 2 * among(without) > std::ssize(record.former);
}

}  // namespace

std::set<std::string> Record::all_hosts() const {
  std::set<std::string> all(hosts.begin(), hosts.end());
  all.insert(former.begin(), former.end());
  return all;
}

bool Record::is_agreed_by(const std::set<std::string>& some,
                          const std::set<std::string>& forgotten) const {
  for (const std::vector<std::string>* group : {&hosts, &former}) {
    std::vector<std::string> here, away;
    for (const std::string& host : *group) (some.contains(host) ? here : away).push_back(host);
    const auto is_forgotten = [&](const std::string& host) { return forgotten.contains(host); };
    if (!may_reschedule(here, away) && !std::ranges::all_of(away, is_forgotten)) return false;
  }
  return true;
}

Result<Record> record_from(const json& value, std::string_view what) {
  auto record = struct_from<Record>(value, what);
  if (!record) return record;
  if (!value.contains("key")) return malformed_struct(what, "it has no key");
  if (!record->key.empty() && (record->stamp.term <= 0 || record->hosts.empty()))
    return malformed_struct(what, "it has no stamp or no hosts");
  return record;
}

Result<RecordVote> vote_from(const json& answer, bool to_promise) {
  const json& yes = member_at(answer, {"yes"});
  if (!yes.is_boolean()) return malformed_struct("its vote", "it says neither yes nor no");
  auto promised = struct_from<Stamp>(member_at(answer, {"promised"}), "its promise");
  if (!promised) return promised.error();
  RecordVote vote{yes.get<bool>(), std::move(*promised), Record()};
  if (!vote.yes || !to_promise) return vote;
  auto record = record_from(member_at(answer, {"card"}), "its copy");
  if (!record) return record.error();
  vote.record = std::move(*record);
  return vote;
}

void to_json(json& value, const Replica& copy) {
  value = {{"key", copy.key}, {"promised", copy.promised}, {"card", copy.record}};
}

void from_json(const json& value, Replica& copy) {
  read_member(value, "key", copy.key);
  read_member(value, "promised", copy.promised);
  read_member(value, "card", copy.record);
}

bool Replica::promise(const Stamp& term) {
  if (term < promised) return false;
  promised = term;
  return true;
}

bool Replica::take(Record version) {
  if (!promise(version.stamp)) return false;
  record = std::move(version);
  return true;
}

RecordReading read_copies(const Record& expected, const std::map<std::string, Record>& by_host,
                          const std::set<std::string>& forgotten, std::int64_t now) {
  const Record* newest = expected.is_sure && !expected.is_void ? &expected : nullptr;
  std::set<std::string> all, with, without;
  for (const auto& [host, record] : by_host) {
    const bool has_it =
        !record.key.empty() && !(expected.is_void && record.stamp <= expected.stamp);
    all.insert(host);
    (has_it ? with : without).insert(host);
    if (has_it && (newest == nullptr || record.stamp > newest->stamp)) newest = &record;
  }
  RecordReading reading{newest == nullptr ? expected : *newest};
  Record& record = reading.newest;
  // A host that has nothing has missed a young record, and may have forgotten the removal of an old
  // one. A record from the future was written by another clock, and may be of any age.
  const bool is_old = newest != nullptr &&
                      std::chrono::abs(std::chrono::seconds(now - record.written)) > record_memory;
  const bool was_removed =
      is_old && !record.is_agreed_by(with, forgotten) && record.is_agreed_by(without, forgotten);
  if (newest == nullptr || was_removed || is_left_over(record, with, without)) {
    record.is_void = true;
    record.body = json();
    reading.is_complete = newest != nullptr || record.is_agreed_by(without, forgotten);
    return reading;
  }
  // When only forgotten hosts could tell whether it was missed or removed, the record is kept.
  const std::set<std::string> hosts = record.all_hosts();
  const auto is_forgotten = [&](const std::string& host) { return forgotten.contains(host); };
  const auto is_heard = [&](const std::string& host) {
    return all.contains(host) || is_forgotten(host);
  };
  reading.is_complete =
      record.is_agreed_by(is_old ? with : all, forgotten) ||
      (std::ranges::any_of(hosts, is_forgotten) && std::ranges::all_of(hosts, is_heard));
  return reading;
}

std::vector<std::string> with_more_hosts(const std::string& key, std::vector<std::string> hosts,
                                         const std::set<std::string>& present) {
  if (hosts.size() >= replicas_of_a_record) return hosts;
  for (const std::string& host : rank_for(Ranking::replicas, key, present)) {
    if (hosts.size() < replicas_of_a_record && std::count(hosts.begin(), hosts.end(), host) == 0)
      hosts.push_back(host);
  }
  return hosts;
}

}  // namespace dockherd::agent
