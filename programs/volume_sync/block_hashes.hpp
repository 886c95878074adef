// Finds the blocks of a file that have changed, by a hash of each. Linux tells which files have
// changed, but not where.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

#include "programs/volume_sync/files.hpp"

namespace dockherd::volume_sync {

inline constexpr std::size_t block_size = 4u << 10, blocks_in_a_chunk = 16;

/// Files are read in chunks, and chunks that are holes are left out.
struct Chunk {
  off_t offset = 0;
  std::array<std::uint64_t, blocks_in_a_chunk> hashes{};  ///< 0 behind the file's end.
};

struct Hashing {
  std::uint64_t seed = 0;  ///< Random, so that nobody can prepare two blocks with one hash.
  unsigned threads = 1;
};

using ChangedBlocks = std::function<void(off_t offset, std::string_view bytes)>;

/// Brings `chunks`, which are sorted by offset, up to date, and tells each run of changed blocks.
void compare_blocks(int file, const Status& status, const Hashing& hashing,
                    std::vector<Chunk>& chunks, const ChangedBlocks& changed);

std::uint64_t hash_of(std::string_view bytes, std::uint64_t seed);

}  // namespace dockherd::volume_sync
