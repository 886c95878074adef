#include "agent/store/store.hpp"

#include "base/contains.hpp"

namespace dockherd::agent {

bool Store::needs_catching_up(const Record& record) const {
  return replicas_.can_vote() && contains(record.hosts, herd_.settings.hostname) &&
         !replicas_.is_reliable(record.key);
}

StoreHealth Store::health() const {
  StoreHealth health;
  health.write_failure = local_.failure();
  health.damaged_files = local_.damaged_files();
  const std::set<std::string> present = storing_hosts();
  for (const Version& record : all()) {
    health.has_records_in_labels |=
        !local_.has_database() && replicas_.find(record->key) != nullptr;
    for (std::string& host : writer_.awaited_hosts(*record, present))
      health.awaited_hosts.insert(std::move(host));
  }
  return health;
}

}  // namespace dockherd::agent
