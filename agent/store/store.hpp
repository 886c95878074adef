// The herd's replicated records, as controllers use them. README.md says why they are safe.
#pragma once

#include "agent/store/record_writer.hpp"

namespace dockherd::agent {

template <typename Record>
Result<Record> body_of(const Card& card) {
  return record_from<Record>(card.body, card.key);
}

/// Reads come from memory and may be behind; changes are linearizable. One thread only.
class Store {
 public:
  using Version = CardTable::Version;

  Store(Herd& herd, const Daemons& daemons)
      : copies_(herd, daemons), table_(herd, copies_), writer_(herd, table_) {}

  // See CardTable.
  bool empty() const { return table_.empty(); }
  Version find(const std::string& key) const { return table_.find(key); }
  Card last_of(const std::string& key) const { return table_.last_of(key); }
  std::vector<Version> all(const std::string& prefix = "") const { return table_.all(prefix); }
  std::vector<std::string> in_doubt() const { return table_.in_doubt(); }
  Signal<>& changed() { return table_.changed; }

  /// The body of a card; an empty one when there is none.
  template <typename Record>
  Result<Record> read(const std::string& key) const {
    const Version card = find(key);
    return card ? body_of<Record>(*card) : Record();
  }

  // See CardWriter.
  asio::awaitable<Result<void>> change(
      std::string key, CardEdit edit, std::vector<std::string> hosts = std::vector<std::string>()) {
    return writer_.change(std::move(key), std::move(edit), std::move(hosts));
  }
  asio::awaitable<Result<void>> try_change(std::string key, CardEdit edit, bool is_urgent) {
    return writer_.try_change(std::move(key), std::move(edit), is_urgent);
  }
  bool leads(const Card& card) const { return writer_.leads(card); }
  std::vector<std::string> next_hosts(const Card& card, const std::set<std::string>& present) {
    return writer_.next_hosts(card, present);
  }
  std::string why_stuck(const Card& card, const std::set<std::string>& present) const {
    return writer_.why_stuck(card, present);
  }
  void forget(const std::string& host) { writer_.forget(host); }
  bool is_forgotten(const std::string& host) const { return writer_.is_forgotten(host); }

  /// Answers a writer; see CardCopies.
  asio::awaitable<Result<json>> vote(bool takes, Card card) {
    return copies_.vote(takes, std::move(card));
  }

 private:
  CardCopies copies_;
  CardTable table_;
  CardWriter writer_;
};

}  // namespace dockherd::agent
