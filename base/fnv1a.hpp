// FNV-1a, 64 bits: the same hash on every machine and in every program (docs/reference/bus.md).
// Not against adversaries.
#pragma once

#include <cstdint>
#include <string_view>

namespace dockherd {

inline constexpr std::uint64_t fnv1a_start = 0xcbf29ce484222325ULL;

/// The hash of `bytes`, going on from `hash`.
constexpr std::uint64_t fnv1a(std::uint64_t hash, std::string_view bytes) {
  for (const char byte : bytes) hash = (hash ^ static_cast<std::uint8_t>(byte)) * 0x100000001b3ULL;
  return hash;
}

/// Spreads a hash, for uses that sort by it or compare first digits: FNV-1a alone gives similar
/// values for texts that differ only in their last letters. This is the finisher by Steele, Lea and
/// Flood (SplitMix64).
constexpr std::uint64_t mixed(std::uint64_t hash) {
  hash = (hash ^ (hash >> 30)) * 0xbf58476d1ce4e5b9ULL;
  hash = (hash ^ (hash >> 27)) * 0x94d049bb133111ebULL;
  return hash ^ (hash >> 31);
}

}  // namespace dockherd
