#include "programs/volume_sync/block_hashes.hpp"

#include <xxhash.h>
#include <algorithm>
#include <atomic>
#include <thread>

namespace dockherd::volume_sync {

namespace {

constexpr off_t chunk_length = block_size * blocks_in_a_chunk;
constexpr std::size_t chunks_of_a_turn = 32;

using ChunkBytes = std::array<char, chunk_length>;

/// The first chunk from `offset` on that is no hole.
off_t next_data(int file, const Status& status, off_t offset) {
  if (bytes_on_disk(status) >= status.st_size) return offset;
  const off_t data = ::lseek(file, offset, SEEK_DATA);
  if (data < 0) return errno == ENXIO ? status.st_size : offset;
  return data / chunk_length * chunk_length;
}

std::size_t size_at(off_t offset, const Status& status) {
  return static_cast<std::size_t>(std::clamp<off_t>(status.st_size - offset, 0, chunk_length));
}

/// Fills up with zeros behind the file's end, also when the file has shrunk meanwhile.
Chunk read_chunk(int file, const Status& status, off_t offset, std::uint64_t seed,
                 ChunkBytes& bytes) {
  const std::size_t size = size_at(offset, status);
  std::size_t have = 0;
  for (ssize_t got = 1; got > 0 && have < size; have += static_cast<std::size_t>(got))
    got = checked(::pread(file, &bytes[have], size - have, offset + static_cast<off_t>(have)),
                  "read");
  const std::size_t blocks = (size + block_size - 1) / block_size;
  std::fill(bytes.begin() + have, bytes.begin() + blocks * block_size, '\0');
  Chunk chunk{offset};
  for (std::size_t block = 0; block < blocks; ++block)
    chunk.hashes[block] = hash_of({&bytes[block * block_size], block_size}, seed);
  return chunk;
}

/// For each known chunk whether it is as it was. One that cannot be read is not.
std::vector<char> unchanged_chunks(int file, const Status& status, const Hashing& hashing,
                                   const std::vector<Chunk>& known) {
  std::vector<char> is_unchanged(known.size(), 0);
  const std::size_t threads =
      std::min<std::size_t>(hashing.threads, known.size() / chunks_of_a_turn);
  if (threads < 2) return is_unchanged;
  std::atomic<std::size_t> next = 0;
  const auto compare = [&] {
    ChunkBytes bytes;
    try {
      for (std::size_t first = 0; (first = next.fetch_add(chunks_of_a_turn)) < known.size();) {
        for (std::size_t i = first; i < std::min(first + chunks_of_a_turn, known.size()); ++i)
          is_unchanged[i] = static_cast<char>(
              read_chunk(file, status, known[i].offset, hashing.seed, bytes).hashes ==
              known[i].hashes);
      }
    } catch (const std::system_error&) {
      return;  // The second reading reports it.
    }
  };
  {
    std::vector<std::jthread> others;
    while (others.size() + 1 < threads) others.emplace_back(compare);
    compare();
  }
  return is_unchanged;
}

void tell_changes(const Chunk& before, const Chunk& now, std::string_view bytes,
                  const ChangedBlocks& changed) {
  const auto differs = [&](std::size_t block) {
    return block * block_size < bytes.size() && before.hashes[block] != now.hashes[block];
  };
  for (std::size_t first = 0, end = 0; first < blocks_in_a_chunk; first = end + 1) {
    for (end = first; differs(end);) ++end;
    if (end > first)
      changed(now.offset + static_cast<off_t>(first * block_size),
              bytes.substr(first * block_size, (end - first) * block_size));
  }
}

}  // namespace

std::uint64_t hash_of(std::string_view bytes, std::uint64_t seed) {
  return std::max<std::uint64_t>(XXH3_64bits_withSeed(bytes.data(), bytes.size(), seed), 1);
}

void compare_blocks(int file, const Status& status, const Hashing& hashing,
                    std::vector<Chunk>& chunks, const ChangedBlocks& changed) {
  const std::vector<char> is_unchanged = unchanged_chunks(file, status, hashing, chunks);
  std::vector<Chunk> now;
  now.reserve(chunks.size());
  ChunkBytes bytes;
  std::size_t known = 0;
  for (off_t offset = 0;; offset += chunk_length) {
    // A chunk that has become a hole is overwritten.
    if (known == chunks.size() || chunks[known].offset > offset)
      offset = next_data(file, status, offset);
    const bool is_known = known < chunks.size() && chunks[known].offset <= offset;
    if (is_known) offset = chunks[known].offset;
    if (offset >= status.st_size) break;
    if (is_known && is_unchanged[known] != 0) {
      now.push_back(chunks[known++]);
      continue;
    }
    now.push_back(read_chunk(file, status, offset, hashing.seed, bytes));
    tell_changes(is_known ? chunks[known++] : Chunk(), now.back(),
                 {bytes.data(), size_at(offset, status)}, changed);
  }
  chunks = std::move(now);
}

}  // namespace dockherd::volume_sync
