// Clients that change records (agent/store) through any agent of a simulated herd, and keep the
// history of each record for the checker of linearizability.
#pragma once

#include "agent/store/record.hpp"
#include "tests/sim/register_history.hpp"
#include "tests/sim/wired_herd.hpp"

namespace dockherd::sim {

class RegisterSimulation {
 public:
  enum class Change { create, append, remove };

  /// A host that is away for `replaced_after` is replaced in its records.
  RegisterSimulation(std::uint64_t seed, int hosts, Duration replaced_after);

  /// Begins one try and does not wait for it. Returns the operation's number.
  int begin(SimHost& host, const std::string& key, Change change);
  /// Tries a few times, and waits. Returns whether a try was acknowledged.
  bool complete(SimHost& host, const std::string& key, Change change);
  /// In a whole and quiet herd: every agent must append to the record, or find it absent.
  void read_everywhere(const std::string& key);
  /// Checks the record's history, and begins a new one.
  void create(SimHost& host, const std::string& key);
  bool is_absent(const std::string& key) const {
    return histories_.at(key).found_absent.has_value();
  }

  void complain(std::string complaint) { complaints_.push_back(std::move(complaint)); }
  std::vector<std::string> complaints() const;

  int acknowledged = 0;  ///< Operations so far.
  int host_changes = 0;  ///< Stored versions in which a record's hosts change.
  WiredHerd world;

 private:
  asio::awaitable<void> operate(agent::Store& writer, std::string key, int number, Change change);
  void note_stored(const SimHost& host, const json& copy);

  std::map<std::string, RegisterHistory> histories_;
  std::map<int, Result<void>> outcomes_;  // By operation, once it has ended.
  std::map<std::pair<std::string, agent::Stamp>, std::size_t> stored_;  // A hash of each body.
  std::vector<std::string> complaints_;
  std::int64_t moment_ = 0;
  int last_number_ = 0;
};

}  // namespace dockherd::sim
