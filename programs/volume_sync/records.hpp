// What the sender writes, and the receiver reads. A standby's journal stores these records, and the
// two ends may be of different versions: so a change of them needs a new copy_format.
#pragma once

#include <array>
#include <bit>
#include <cstdint>
#include <cstdio>
#include <string>
#include <string_view>
#include <type_traits>

#include "programs/volume_sync/files.hpp"
#include "programs/volume_sync/write_out.hpp"

namespace dockherd::volume_sync {

static_assert(std::endian::native == std::endian::little && sizeof(std::size_t) == 8,
              "values are sent as they are in memory");

inline constexpr std::int64_t copy_format = 1;
inline constexpr std::size_t longest_text = 64u << 10;

/// Names are of the folder that was entered last. A pass has each path at most once, so applying it
/// again after a crash gives the same result.
enum class Record : char {
  folder,   ///< Name. Enters it.
  file,     ///< Name. Enters it; what it has stays.
  block,    ///< Offset, bytes.
  leave,    ///< Metadata, number of extended attributes, each one's name and value.
  special,  ///< Name, metadata, a symbolic link's target.
  link,     ///< Name, the path of the file's first name.
  remove,   ///< Name.
  end,      ///< Of a pass.
  rename,   ///< Name, and a new one that no entry has.
};

struct Metadata {
  std::int64_t mode = 0, user = 0, group = 0, size = 0, device = 0;
  std::array<timespec, 2> times{};  ///< Of access and of modification.
};
Metadata metadata_of(const Status& status);

class RecordWriter {
 public:
  /// Without a stream it only counts.
  explicit RecordWriter(std::FILE* stream) : stream_(stream) {}

  template <typename... Parts>
  void write(const Parts&... parts) {
    (put(parts), ...);
  }
  /// Until the next flush(), up to so many bytes wait in memory, and not for the reader.
  void hold(std::size_t most_bytes) { most_held_ = most_bytes; }
  /// Returns the bytes since the last call.
  std::uint64_t flush();

 private:
  template <typename Part>
  void put(const Part& part) {
    if constexpr (std::is_convertible_v<Part, std::string_view>) {
      put(part.size());
      put_bytes(part.data(), part.size());
    } else {
      put_bytes(&part, sizeof part);
    }
  }
  void put_bytes(const void* bytes, std::size_t size);
  void write_held();

  std::FILE* stream_;
  std::string held_;
  std::size_t most_held_ = 0;
  std::uint64_t written_ = 0;
};

class RecordReader {
 public:
  /// All that is read is also written to `copy`, if there is one.
  explicit RecordReader(std::FILE* stream, std::FILE* copy = nullptr)
      : stream_(stream), copy_(copy) {}

  template <typename Value>
  Value value() {
    Value read{};
    read_bytes(&read, sizeof read);
    return read;
  }
  std::string text();
  ExtendedAttributes attributes();
  /// Reads up to the end of a pass.
  void skip_pass();

 private:
  void read_bytes(void* bytes, std::size_t size);

  std::FILE* stream_;
  std::FILE* copy_;
  WriteBehind behind_;
};

}  // namespace dockherd::volume_sync
