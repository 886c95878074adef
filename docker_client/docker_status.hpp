// Times and durations as Docker writes them. Pure.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "base/clock.hpp"

namespace dockherd::docker_client {

/// "Less than a second", "5 minutes", "About an hour", "3 weeks": the rounding of docker/go-units
/// HumanDuration, which dockerd uses. A negative duration counts as none.
std::string human_duration(std::chrono::nanoseconds duration);

/// "2026-11-21T10:20:30.123456789Z", as in an inspection; also with an offset. The epoch for
/// Docker's "never" and for anything that is not a time.
WallTime parse_docker_time(std::string_view text);

}  // namespace dockherd::docker_client
