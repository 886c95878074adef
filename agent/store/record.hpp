// A record is all that the herd knows of one service, job or the like. Three hosts hold it, and a
// change counts once two of them have it. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/json_structs.hpp"

namespace dockherd::agent {

inline constexpr std::size_t replicas_of_a_record = 3;

/// The upper bits of a term are its era. A writer starts a new era when it goes on without hosts
/// that could be a quorum by themselves. Whatever those hosts write then has a lower stamp.
inline constexpr std::int64_t terms_per_era = std::int64_t{1} << 44;

/// Orders the versions of a record. A writer takes a new term, and counts its writes in it from 1.
struct Stamp {
  std::int64_t term = 0;
  std::string writer;
  std::int64_t count = 0;

  std::int64_t era() const { return term / terms_per_era; }
  auto operator<=>(const Stamp&) const = default;
};
DOCKHERD_JSON_STRUCT(Stamp, term, writer, count)

/// The `creation_id` that a writer gives to a record of an earlier release.
inline constexpr std::string_view unknown_creation = "unknown";

struct Record {
  std::string key;  ///< "job/sim.ann"; empty: there is no record.
  Stamp stamp;
  std::vector<std::string> hosts;
  std::vector<std::string> former;  ///< While the hosts change, those before must agree, too.
  std::int64_t written = 0;         ///< Seconds since 1970.
  json body;                        ///< Null: it was removed.
  bool is_sure = false;             ///< Enough hosts are known to have taken this version.
  bool is_void = false;             ///< No host needs this version or an older one any more.
  /// Hosts that were replaced and may still have a copy. A removal is void only once they have
  /// accepted it, too. Earlier releases keep the flag, but drop the names.
  std::set<std::string> strays;
  bool has_stray_copies = false;
  /// Chosen at random by a writer that knows of no earlier record with this key. Earlier releases
  /// drop it.
  std::string lineage;
  /// Like `lineage`, but also chosen when the key is reused after a void removal.
  std::string creation_id;

  std::set<std::string> all_hosts() const;
  /// All hosts that may have a copy. An empty name stands for hosts that are not known.
  std::set<std::string> possible_holders() const;
  /// Begins a change of hosts.
  void move_to(std::vector<std::string> next);

  bool is_unrelated_to(const Record& other) const;
  /// Also true if a single host may have created it, while `other` has no lineage to compare with.
  bool may_be_unrelated_to(const Record& other) const;
  /// Whether the two were created independently, so that `winner` does not contain this version's
  /// changes. Ignores the bodies.
  bool conflicts_with(const Record& winner) const;
  /// By stamp, except that an old tombstone never removes an unrelated record of the same key.
  bool supersedes(const Record& other) const;

  /// Whether they are a majority of its hosts, and of the former ones. Of two hosts the first by
  /// name is enough. Without a majority, all that are not `forgotten` are needed: a majority of
  /// those alone could have missed a version that a forgotten host has helped to write.
  bool is_agreed_by(const std::set<std::string>& some,
                    const std::set<std::string>& forgotten) const;
  /// Whether the copies of the hosts that have `answered` include the last acknowledged version, if
  /// that still exists. Only `reliable` hosts count towards a majority.
  bool is_known_to(const std::set<std::string>& answered, const std::set<std::string>& reliable,
                   const std::set<std::string>& forgotten) const;
};
DOCKHERD_JSON_STRUCT(Record, key, stamp, hosts, former, written, body, is_sure, is_void, strays,
                     has_stray_copies, lineage, creation_id)

/// "TERM@HOSTS", each as a hash.
std::string creation_id_for(const Stamp& term, const std::set<std::string>& hosts);

/// As struct_from(), and fails for a version without a stamp or without hosts, on which any hosts
/// would agree. An empty record is valid.
Result<Record> record_from(const json& value, std::string_view what);

/// What one host holds.
struct Replica {
  std::string key;
  Stamp promised;  ///< It accepts no version with an earlier stamp.
  Record record;
  std::string generation;  ///< The disk's, when a writer last stored the record here.

  /// Both return false when a writer with a later stamp has come first.
  bool promise(const Stamp& term);
  bool take(Record version);
};
void to_json(json& value, const Replica& copy);
void from_json(const json& value, Replica& copy);

/// A host's answer to the steps "promise" and "take".
struct RecordVote {
  bool yes = false;
  Stamp promised;
  Record record;  ///< What it holds. Only a yes to "promise" tells it.
  /// The host has a copy, and no reason to believe that it has lost a later one.
  bool is_reliable = false;
  Record tombstone = {};  ///< A void removal that it remembers; else empty.
  Record heard = {};      ///< The version that it has heard of, if it has no copy; else empty.
};

/// Fails for anything but a whole answer: a damaged one must not count as "I hold nothing".
Result<RecordVote> vote_from(const json& answer, bool to_promise);

/// What the copies of some hosts say.
struct RecordReading {
  Record newest;             ///< Its body is null when the record was removed, or never existed.
  bool is_complete = false;  ///< No other host can have a later version that counts.
  bool overrides_forgotten = false;  ///< It is complete only because hosts were forgotten.
  /// It must not spread from its only host yet, as a new host has not said what it knows of the
  /// key.
  bool stays_on_one_host = false;
};

/// `expected` is the newest version that the writer has heard of. If there is none, it is void and
/// has the hosts that were asked. `votes` are the promises for a term of that `era`, by host.
RecordReading read_copies(const Record& expected, const std::map<std::string, RecordVote>& votes,
                          const std::set<std::string>& forgotten, std::int64_t era);

/// Adds hosts of `present` to `hosts` until there are three. All agents choose the same ones.
std::vector<std::string> with_more_hosts(const std::string& key, std::vector<std::string> hosts,
                                         const std::set<std::string>& present);

}  // namespace dockherd::agent
