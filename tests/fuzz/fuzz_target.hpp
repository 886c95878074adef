// What every fuzz target shares: its registration, a check that counts in release, too, and ways to
// take an input apart.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>
#include <vector>

namespace dockherd::fuzz {

using InputRunner = void (*)(const std::uint8_t* data, std::size_t size);

/// A global object of this type lets DOCKHERD_FUZZ_TARGET=NAME choose the target.
struct Target {
  Target(std::string_view name, InputRunner run);
};

inline std::string_view text_of(const std::uint8_t* data, std::size_t size) {
  return {reinterpret_cast<const char*>(data), size};
}

inline void require(bool holds) {
  if (!holds) std::abort();
}

/// The first byte, taken from the text; 0 when there is none.
inline std::uint8_t take_byte(std::string_view& text) {
  if (text.empty()) return 0;
  const auto byte = static_cast<std::uint8_t>(text.front());
  text.remove_prefix(1);
  return byte;
}

/// The text in pieces, as a network may bring it: of sizes that follow from `seed`, some of one
/// byte.
inline std::vector<std::string_view> pieces_of(std::string_view text, std::uint8_t seed) {
  std::vector<std::string_view> pieces;
  std::uint32_t state = seed;
  while (!text.empty()) {
    state = state * 1'103'515'245u + 12'345u;
    const std::size_t most = 1u << (state >> 16) % 8;
    const std::size_t size = std::min<std::size_t>(1 + (state >> 20) % most, text.size());
    pieces.push_back(text.substr(0, size));
    text.remove_prefix(size);
  }
  return pieces;
}

/// The parts between zero bytes.
inline std::vector<std::string_view> parts_of(std::string_view text) {
  std::vector<std::string_view> parts;
  for (;;) {
    const auto end = text.find('\0');
    parts.push_back(text.substr(0, end));
    if (end == text.npos) return parts;
    text.remove_prefix(end + 1);
  }
}

}  // namespace dockherd::fuzz
