// Lengths of time as people write them. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace dockherd {

/// "90s", "10m", "1h30m", "1.5h", "7d", "500ms". Nothing for other text, and beyond a hundred
/// years.
std::optional<std::chrono::milliseconds> duration_of(std::string_view text);

/// The two largest units: "1h30m", "45s".
std::string duration_text(std::int64_t seconds);

}  // namespace dockherd
