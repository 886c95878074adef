// The herd's replicated records, as controllers use them. README.md says why they are safe.
#pragma once

#include "agent/store/record_writer.hpp"

namespace dockherd::agent {

template <typename Body>
Result<Body> body_of(const Record& record) {
  return struct_from<Body>(record.body, record.key);
}

/// Reads come from memory and may be behind; changes are linearizable.
class Store {
 public:
  using Version = RecordTable::Version;

  Store(Herd& herd, const Daemons& daemons)
      : replicas_(herd, daemons), table_(herd, replicas_), writer_(herd, table_) {}

  // See RecordTable.
  bool empty() const { return table_.empty(); }
  Version find(const std::string& key) const { return table_.find(key); }
  Record last_of(const std::string& key) const { return table_.last_of(key); }
  std::vector<Version> all(const std::string& prefix = "") const { return table_.all(prefix); }
  std::vector<std::string> in_doubt() const { return table_.in_doubt(); }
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
  std::string why_stuck(const Record& record, const std::set<std::string>& present) const {
    return writer_.why_stuck(record, present);
  }
  void forget(const std::string& host) { writer_.forget(host); }
  bool is_forgotten(const std::string& host) const { return writer_.is_forgotten(host); }

  /// Answers a writer; see Replicas.
  asio::awaitable<Result<json>> vote(bool takes, Record record) {
    return replicas_.vote(takes, std::move(record));
  }

 private:
  Replicas replicas_;
  RecordTable table_;
  RecordWriter writer_;
};

}  // namespace dockherd::agent
