#include "agent/store/store.hpp"

#include <algorithm>

namespace dockherd::agent {

bool Store::needs_catching_up(const Record& record) const {
  return replicas_.can_vote() && std::ranges::contains(record.hosts, herd_.settings.hostname) &&
         !replicas_.is_reliable(record.key);
}

asio::awaitable<Result<json>> Store::vote(bool takes, Record record) {
  const Version heard = takes || replicas_.find(record.key) != nullptr ? nullptr : find(record.key);
  auto answer = co_await replicas_.vote(takes, std::move(record));
  if (answer && heard) (*answer)["heard"] = *heard;
  co_return answer;
}

StoreHealth Store::health() const {
  StoreHealth health;
  health.write_failure = local_.failure();
  health.damaged_files = local_.damaged_files();
  health.conflict_files = local_.conflict_files();
  const std::set<std::string> present = storing_hosts();
  std::set<std::string> former_names = disk_.hostnames();
  std::erase_if(former_names,
                [&](const auto& name) { return present.contains(name) || is_forgotten(name); });
  for (const Version& record : all()) {
    for (const std::string& name : former_names) {
      if (std::ranges::contains(record->hosts, name) ||
          std::ranges::contains(strings_in(member_at(record->body, {"used"})), name))
        health.former_name = name;
    }
    health.has_records_in_labels |=
        !local_.has_database() && replicas_.find(record->key) != nullptr;
    for (std::string& host : writer_.awaited_hosts(*record, present))
      health.awaited_hosts.insert(std::move(host));
  }
  return health;
}

}  // namespace dockherd::agent
