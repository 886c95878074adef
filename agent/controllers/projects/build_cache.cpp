#include "agent/controllers/projects/build_cache.hpp"

#include <algorithm>

#include "base/words.hpp"
#include "docker_client/docker_status.hpp"

namespace dockherd::agent {

namespace {

/// BuildKit notes the use of a record when it releases it, which may be just after the build.
constexpr std::int64_t cache_released_within_ms = 1'000;

std::int64_t milliseconds_at(const json& record, const char* member) {
  const WallTime time = docker_client::parse_docker_time(find_text(record, member));
  return std::chrono::floor<std::chrono::milliseconds>(time.time_since_epoch()).count();
}

}  // namespace

std::vector<std::string> unneeded_cache_records(const json& records,
                                                const std::vector<PastBuild>& builds) {
  std::vector<std::string> ids;
  for (const json& record : records) {
    const std::int64_t created = milliseconds_at(record, "CreatedAt"),
                       used = std::max(created, milliseconds_at(record, "LastUsedAt"));
    bool is_ours = false, was_used_by_removed = false, was_used_by_kept = false;
    for (const PastBuild& build : builds) {
      is_ours |= created >= build.began && created <= build.ended;
      if (used >= build.began && used <= build.ended + cache_released_within_ms)
        (build.is_removed ? was_used_by_removed : was_used_by_kept) = true;
    }
    std::string id = find_text(record, "ID");
    if (is_ours && was_used_by_removed && !was_used_by_kept && is_alphanumeric(id, "") &&
        member_at(record, {"InUse"}) != true)
      ids.push_back(std::move(id));
  }
  return ids;
}

}  // namespace dockherd::agent
