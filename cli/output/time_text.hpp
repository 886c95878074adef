// Moments as people and logs write them. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/error.hpp"

namespace dockherd::cli {

/// Nanoseconds since 1970, by this machine's clock.
std::int64_t now_nano();

/// "2026-11-21T02:06:10.203625531Z" or with "+02:00", in nanoseconds since 1970. The seconds or the
/// whole time of day may be left out; without a zone it is this machine's time. Nothing for
/// anything else.
std::optional<std::int64_t> read_timestamp(std::string_view text);

/// Reads what docker takes for --since: a time as above, a duration before `now_nano` ("10m",
/// "1h30m"), or seconds since 1970. Fails with bad_request, which names `flag`.
Result<std::int64_t> read_moment(std::string_view flag, const std::string& text,
                                 std::int64_t now_nano);

/// For options that take seconds: turns a duration such as "10m" into whole seconds, rounded up.
/// Other text stays as it is.
std::string in_seconds(const std::string& text);

/// "2026-11-21T02:06:10.203+00:00", in this machine's time zone.
std::string local_time_text(std::int64_t nano);

}  // namespace dockherd::cli
