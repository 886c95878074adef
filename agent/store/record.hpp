// A record is all that the herd knows of one job or cluster. Three hosts hold it, and a change
// counts once two of them have it. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "agent/state/json_structs.hpp"

namespace dockherd::agent {

inline constexpr std::size_t replicas_of_a_record = 3;
/// For this long a removed record is remembered. Records in use are written more often than that.
inline constexpr std::chrono::minutes record_memory{10};

/// See Record::is_lasting_removal().
inline constexpr std::chrono::days lasting_removal{90};

/// Orders the versions of a record. A writer takes a new term, and counts its writes in it from 1.
struct Stamp {
  std::int64_t term = 0;
  std::string writer;
  std::int64_t count = 0;

  auto operator<=>(const Stamp&) const = default;
};
DOCKHERD_JSON_STRUCT(Stamp, term, writer, count)

struct Record {
  std::string key;  ///< "job/sim.ann"; empty: there is no record.
  Stamp stamp;
  std::vector<std::string> hosts;
  std::vector<std::string> former;  ///< While the hosts change, those before must agree, too.
  std::int64_t written = 0;         ///< Seconds since 1970.
  json body;                        ///< Null: it was removed.
  bool is_sure = false;             ///< Enough hosts are known to have taken this version.
  bool is_void = false;             ///< No host needs this version or an older one any more.
  /// A host was replaced, and may still have an old copy. So a removal is not made void, but is
  /// kept until that copy has expired.
  bool has_stray_copies = false;

  std::set<std::string> all_hosts() const;

  /// Whether a majority of its hosts may have been forgotten since it was written.
  bool may_be_outdated(std::int64_t now) const {
    return !body.is_null() && (hosts.size() < replicas_of_a_record ||
                               std::chrono::seconds(now - written) > record_memory);
  }

  /// A removal that was missed by a majority of the hosts of an old copy. If it were forgotten as
  /// early as other removals, those hosts would bring the record back.
  bool is_lasting_removal(std::int64_t now) const {
    return body.is_null() && has_stray_copies && !is_void && hosts.size() < replicas_of_a_record &&
           std::chrono::seconds(now - written) < lasting_removal;
  }
  /// Whether they are a majority of its hosts, and of the former ones. Of two hosts the first by
  /// name is enough. Without a majority, all that are not `forgotten` are needed: a majority of
  /// those alone could have missed a version that a forgotten host has helped to write.
  bool is_agreed_by(const std::set<std::string>& some,
                    const std::set<std::string>& forgotten) const;
};
DOCKHERD_JSON_STRUCT(Record, key, stamp, hosts, former, written, body, is_sure, is_void,
                     has_stray_copies)

/// As struct_from(), and fails for a version without a stamp or without hosts, on which any hosts
/// would agree. An empty record is valid.
Result<Record> record_from(const json& value, std::string_view what);

/// What one host holds.
struct Replica {
  std::string key;
  Stamp promised;  ///< It accepts no version with an earlier stamp.
  Record record;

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
};

/// Fails for anything but a whole answer: a damaged one must not count as "I hold nothing".
Result<RecordVote> vote_from(const json& answer, bool to_promise);

/// What the copies of some hosts say.
struct RecordReading {
  Record newest;             ///< Void when the record is gone, or never was.
  bool is_complete = false;  ///< No other host can have a later version that counts.
};

/// `expected` has the hosts that were asked. `now`: seconds since 1970.
RecordReading read_copies(const Record& expected, const std::map<std::string, Record>& by_host,
                          const std::set<std::string>& forgotten, std::int64_t now);

/// Adds hosts of `present` to `hosts` until there are three. All agents choose the same ones.
std::vector<std::string> with_more_hosts(const std::string& key, std::vector<std::string> hosts,
                                         const std::set<std::string>& present);

}  // namespace dockherd::agent
