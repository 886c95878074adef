// Ids and times in the form of Swarm mode. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/clock.hpp"

namespace dockherd::agent {

/// 25 letters and digits, the same for the same text.
std::string swarm_id_of(std::string_view text);
/// It does not change when the host's agent restarts.
inline std::string node_id_of(const std::string& hostname) {
  return swarm_id_of("node/" + hostname);
}

/// Times in the records of services are milliseconds since 1970.
std::int64_t wall_milliseconds(const Clock& clock);
/// "2026-11-21T10:20:30.123Z".
std::string swarm_time(std::int64_t milliseconds);

}  // namespace dockherd::agent
