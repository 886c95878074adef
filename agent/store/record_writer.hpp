// Changes records, from any agent. Each record is a Paxos register: a writer has most of its hosts
// promise a new term, goes on from the newest version that they hold, and has most of them take the
// next. Who wrote last needs no new term.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "agent/store/agent_steps.hpp"
#include "agent/store/record_table.hpp"
#include "base/keyed_mutex.hpp"

namespace dockherd::agent {

/// Gets a record's body, which is null when there is none, and sets it to null to remove the
/// record. It may be called again with its own result.
using RecordEdit = std::function<Result<void>(json& body)>;

class RecordWriter {
 public:
  RecordWriter(Herd& herd, RecordTable& table, const Replicas& replicas, const DiskWatcher& disk);

  /// Tries for some seconds. `hosts`: those for a new record; empty: any.
  asio::awaitable<Result<void>> change(std::string key, RecordEdit edit,
                                       std::vector<std::string> hosts = std::vector<std::string>());
  /// Tries once. Fails with peer_lost when too few hosts agree; the change may count all the same.
  asio::awaitable<Result<void>> try_change(
      std::string key, RecordEdit edit, bool is_urgent,
      std::vector<std::string> hosts = std::vector<std::string>());

  /// Whether this agent wrote that version, and no peer has joined since it began the write.
  bool leads(const Record& record) const;
  /// The record's hosts after the next write, which replaces those that have stayed away.
  std::vector<std::string> next_hosts(const Record& record, const std::set<std::string>& present);
  /// The absent hosts without which it cannot be written; empty when it can.
  std::vector<std::string> awaited_hosts(const Record& record,
                                         const std::set<std::string>& present) const;
  /// Why it cannot be written; empty when it can.
  std::string why_stuck(const Record& record, const std::set<std::string>& present) const;

  /// The host will not come back, so writes no longer wait for it, unless it does return.
  void forget(const std::string& host) { forgotten_.insert(host); }
  bool is_forgotten(const std::string& host) const { return forgotten_.contains(host); }

 private:
  struct Written {
    Stamp stamp;
    std::int64_t meetings = 0;
    bool is_spent = false;  // The next stamp has been sent, and must not be used again.
  };

  asio::awaitable<Result<RecordReading>> ask_for_promises(Record expected, Stamp term);
  asio::awaitable<Result<RecordReading>> begin_term(std::string key,
                                                    std::vector<std::string> hosts);
  asio::awaitable<Result<void>> commit(Record record, bool overrides_forgotten, bool is_urgent);
  bool outgrows_one_host(const Record& record);
  void note_answers(const std::string& key, const StepAnswers& answers);
  std::vector<std::string> absent_hosts(const Record& record,
                                        const std::set<std::string>& present) const;
  Error not_agreed(const Record& record, const StepAnswers& answers, bool to_promise) const;

  Herd& herd_;
  RecordTable& table_;
  const Replicas& replicas_;
  const DiskWatcher& disk_;
  std::int64_t term_ = 0;  // The highest that was seen, of any record, without its era.
  std::map<std::string, std::int64_t> eras_;  // The least for a record's next term.
  std::map<std::string, Written> written_;
  KeyedMutex writing_;  // One write of a record at a time.
  std::map<std::string, TimePoint> away_since_;
  TimePoint spreading_paused_until_{};  // For records on a single host.
  std::set<std::string> forgotten_;
};

}  // namespace dockherd::agent
