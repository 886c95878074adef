// The herd's replicated records, as controllers use them. README.md says why they are safe.
#pragma once

#include "agent/store/record_writer.hpp"
#include "agent/store/store_findings.hpp"

namespace dockherd::agent {

template <typename Body>
Result<Body> body_of(const Record& record) {
  return struct_from<Body>(record.body, record.key);
}

/// Reads come from memory and may be behind; changes are linearizable.
class Store {
 public:
  using Version = RecordTable::Version;

  Store(Herd& herd, LocalStore& local)
      : herd_(herd),
        local_(local),
        disk_(herd, local),
        tombstones_(herd, local),
        replicas_(herd, local, disk_, tombstones_),
        table_(herd, replicas_, tombstones_, disk_),
        writer_(herd, table_, replicas_, disk_) {}

  /// The hosts that can store records now.
  std::set<std::string> storing_hosts() const { return disk_.storing_hosts(); }
  bool has_met_a_peer() const { return table_.meetings() > 0; }
  /// Whether this host is one of the record's, but does not count until it is written again.
  bool needs_catching_up(const Record& record) const;
  StoreHealth health() const;

  // See RecordTable.
  bool empty() const { return table_.empty(); }
  Version find(const std::string& key) const { return table_.find(key); }
  Record last_of(const std::string& key) const { return table_.last_of(key); }
  std::vector<Version> all(const std::string& prefix = "") const { return table_.all(prefix); }
  std::vector<Version> with_replicas() const { return table_.with_replicas(); }
  Signal<>& changed() { return table_.changed; }

  /// The body of a record; an empty one when there is none.
  template <typename Body>
  Result<Body> read(const std::string& key) const {
    const Version record = find(key);
    return record ? body_of<Body>(*record) : Body();
  }

  // See RecordWriter.
  asio::awaitable<Result<void>> change(
      std::string key, RecordEdit edit,
      std::vector<std::string> hosts = std::vector<std::string>()) {
    return writer_.change(std::move(key), std::move(edit), std::move(hosts));
  }
  asio::awaitable<Result<void>> try_change(std::string key, RecordEdit edit, bool is_urgent) {
    return writer_.try_change(std::move(key), std::move(edit), is_urgent);
  }
  bool leads(const Record& record) const { return writer_.leads(record); }
  std::vector<std::string> next_hosts(const Record& record, const std::set<std::string>& present) {
    return writer_.next_hosts(record, present);
  }
  std::vector<std::string> awaited_hosts(const Record& record) const {
    return writer_.awaited_hosts(record, storing_hosts());
  }
  std::string why_stuck(const Record& record, const std::set<std::string>& present) const {
    return writer_.why_stuck(record, present);
  }
  void forget(const std::string& host) { writer_.forget(host); }
  bool is_forgotten(const std::string& host) const { return writer_.is_forgotten(host); }

  /// Answers a writer; see Replicas.
  asio::awaitable<Result<json>> vote(bool takes, Record record);

 private:
  Herd& herd_;
  LocalStore& local_;
  DiskWatcher disk_;
  Tombstones tombstones_;
  Replicas replicas_;
  RecordTable table_;
  RecordWriter writer_;
};

}  // namespace dockherd::agent
