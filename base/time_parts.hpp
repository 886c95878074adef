// Parses the parts of an RFC 3339 time after its seconds: the fraction and the zone. Pure.
#pragma once

#include <chrono>
#include <optional>
#include <string_view>

namespace dockherd {

/// Takes a fraction like ".203", of any length, off the front. Nothing when the digits are missing,
/// 0 without a dot.
std::optional<std::chrono::nanoseconds> take_fraction(std::string_view& text);

/// Takes "Z", "+02:00" or "-05:30" off the front: how much that zone is ahead of UTC.
std::optional<std::chrono::minutes> take_zone(std::string_view& text);

}  // namespace dockherd
