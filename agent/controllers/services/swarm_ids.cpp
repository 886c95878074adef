#include "agent/controllers/services/swarm_ids.hpp"

#include <fmt/chrono.h>

#include "base/fnv1a.hpp"

namespace dockherd::agent {

std::string swarm_id_of(std::string_view text) {
  constexpr std::string_view digits = "0123456789abcdefghijklmnopqrstuvwxyz";
  constexpr std::size_t length = 25;
  std::string id;
  for (std::uint64_t hash = fnv1a(fnv1a_start, text); id.size() < length; ++hash)
    id += digits[mixed(mixed(hash) + id.size()) % digits.size()];
  return id;
}

std::int64_t wall_milliseconds(const Clock& clock) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(clock.wall_now().time_since_epoch())
      .count();
}

std::string swarm_time(std::int64_t milliseconds) {
  return fmt::format("{:%FT%T}.{:03}Z", fmt::gmtime(static_cast<std::time_t>(milliseconds / 1'000)),
                     milliseconds % 1'000);
}

}  // namespace dockherd::agent
