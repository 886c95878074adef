// Times as Docker's API has them in events and queries: nanoseconds since 1970. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace dockherd {

inline constexpr std::int64_t nanos_per_second = 1'000'000'000;

/// Reads a time as Docker's clients give it: seconds since 1970 with at most nine decimals. Returns
/// nanoseconds, or nothing when the text is anything else.
std::optional<std::int64_t> read_event_time(std::string_view text);
/// The reverse. A time before 1970, from a wrong clock, becomes 0.
std::string event_time_text(std::int64_t nanoseconds);
/// The next nanosecond, to ask from there on for what comes after an event of that time. Never
/// overflows, whatever time a daemon gave the event.
std::int64_t moment_after(std::int64_t nanoseconds);

}  // namespace dockherd
