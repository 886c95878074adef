#include "agent/store/record.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "agent/state/reschedule_rules.hpp"
#include "base/fnv1a.hpp"
#include "base/hex.hpp"
#include "base/ranking.hpp"
#include "base/split.hpp"

namespace dockherd::agent {

std::set<std::string> Record::all_hosts() const {
  std::set<std::string> all(hosts.begin(), hosts.end());
  all.insert(former.begin(), former.end());
  return all;
}

std::set<std::string> Record::possible_holders() const {
  std::set<std::string> all = all_hosts();
  all.insert(strays.begin(), strays.end());
  if (has_stray_copies && strays.empty()) all.insert("");
  return all;
}

void Record::move_to(std::vector<std::string> next) {
  strays = possible_holders();
  former = std::exchange(hosts, std::move(next));
  for (const std::string& host : hosts) strays.erase(host);
  has_stray_copies = !strays.empty();
}

bool Record::is_unrelated_to(const Record& other) const {
  return !lineage.empty() && !other.lineage.empty() && lineage != other.lineage;
}

bool Record::may_be_unrelated_to(const Record& other) const {
  return is_unrelated_to(other) || (hosts.size() == 1 && lineage != other.lineage);
}

bool Record::conflicts_with(const Record& winner) const {
  if (key.empty() || creation_id == winner.creation_id) return false;
  const auto is_known = [](const std::string& id) { return !id.empty() && id != unknown_creation; };
  if (!is_known(creation_id) && !is_known(winner.creation_id)) return false;
  if (stamp.term == winner.stamp.term && stamp.writer == winner.stamp.writer) return false;
  // Earlier releases drop the id from each version that they write.
  if (winner.creation_id.empty())
    return hosts.size() == 1 || std::ranges::find_first_of(hosts, winner.hosts) == hosts.end();
  const auto first_hosts = [](const std::string& id) { return halves_of(id, '@').second; };
  if (!creation_id.empty() && first_hosts(creation_id) != first_hosts(winner.creation_id))
    return true;
  // If two writers race on the same hosts, the loser gets an error and tries again.
  constexpr std::int64_t max_race_seconds = 60;
  const bool is_race = all_hosts() == winner.all_hosts() && former == winner.former &&
                       stamp.era() == winner.stamp.era() &&
                       std::abs(written - winner.written) <= max_race_seconds;
  return !is_race;
}

bool Record::supersedes(const Record& other) const {
  if (is_void != other.is_void) {
    const Record &tombstone = is_void ? *this : other, &version = is_void ? other : *this;
    // An earlier release neither knows old tombstones nor starts a lineage.
    const bool may_be_new = version.lineage.empty() && version.written > tombstone.written &&
                            version.stamp.era() < tombstone.stamp.era();
    if (may_be_new || is_unrelated_to(other)) return other.is_void;
  }
  return std::tie(stamp, is_void, is_sure) > std::tie(other.stamp, other.is_void, other.is_sure);
}

bool Record::is_agreed_by(const std::set<std::string>& some,
                          const std::set<std::string>& forgotten) const {
  return is_known_to(some, some, forgotten);
}

bool Record::is_known_to(const std::set<std::string>& answered,
                         const std::set<std::string>& reliable,
                         const std::set<std::string>& forgotten) const {
  const auto is_settled = [&](const std::string& host) {
    return answered.contains(host) || forgotten.contains(host);
  };
  for (const std::vector<std::string>* group : {&hosts, &former}) {
    std::vector<std::string> here, away;
    for (const std::string& host : *group) (reliable.contains(host) ? here : away).push_back(host);
    if (!may_reschedule(here, away) && !std::ranges::all_of(away, is_settled)) return false;
  }
  return true;
}

std::string creation_id_for(const Stamp& term, const std::set<std::string>& hosts) {
  const auto hash = [](const json& value) { return hex_of(fnv1a(fnv1a_start, dump_json(value))); };
  return hash(term) + "@" + hash(hosts);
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
  for (const auto& [name, member] :
       {std::pair{"tombstone", &vote.tombstone}, {"heard", &vote.heard}}) {
    if (!answer.contains(name)) continue;
    auto version = record_from(answer[name], "a version in its vote");
    if (!version) return version.error();
    *member = std::move(*version);
  }
  if (!vote.yes || !to_promise) return vote;
  auto record = record_from(member_at(answer, {"card"}), "its copy");
  if (!record) return record.error();
  vote.record = std::move(*record);
  vote.is_reliable = !vote.record.key.empty() && member_at(answer, {"reliable"}) != false;
  return vote;
}

void to_json(json& value, const Replica& copy) {
  value = {{"key", copy.key}, {"promised", copy.promised}, {"card", copy.record}};
  if (!copy.generation.empty()) value["generation"] = copy.generation;
}

void from_json(const json& value, Replica& copy) {
  read_member(value, "key", copy.key);
  read_member(value, "promised", copy.promised);
  read_member(value, "card", copy.record);
  read_member(value, "generation", copy.generation);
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

RecordReading read_copies(const Record& expected, const std::map<std::string, RecordVote>& votes,
                          const std::set<std::string>& forgotten, std::int64_t era) {
  const Record* newest = &expected;
  std::set<std::string> answered, reliable;
  for (const auto& [host, vote] : votes) {
    answered.insert(host);
    if (!vote.record.key.empty() && vote.record.supersedes(expected) &&
        vote.record.supersedes(*newest))
      newest = &vote.record;
  }
  if (newest->is_void) return {*newest, newest->is_agreed_by(answered, forgotten)};
  for (const auto& [host, vote] : votes) {
    if (vote.is_reliable && !vote.record.may_be_unrelated_to(*newest)) reliable.insert(host);
  }
  // Somebody has started a later era, so any single host may have gone on without the others.
  if (era > newest->stamp.era()) reliable.clear();
  return {*newest, newest->is_known_to(answered, reliable, forgotten),
          !newest->is_known_to(answered, reliable, {})};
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
