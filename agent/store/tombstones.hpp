// Removals that every host of their record has accepted. The protocol no longer needs them, but a
// host that is restored from a snapshot would bring the records back. So each agent keeps the last
// ones that it has heard of.
#pragma once

#include "agent/store/local_store.hpp"
#include "agent/store/record.hpp"

namespace dockherd::agent {

/// For each kind of record, so that scheduled jobs do not push out the services.
inline constexpr std::size_t max_tombstones_per_kind = 2'000;

class Tombstones {
 public:
  Tombstones(Herd& herd, LocalStore& local) : herd_(herd), local_(local) {}

  asio::awaitable<void> load();
  /// Null if there is none. Valid until the next change.
  const Record* find(const std::string& key) const;
  void put(Record removal);
  void erase(const std::string& key);

 private:
  asio::awaitable<void> save(std::string key);

  Herd& herd_;
  LocalStore& local_;
  std::map<std::string, std::map<std::string, Record>, std::less<>> by_kind_;  // Then by key.
};

}  // namespace dockherd::agent
