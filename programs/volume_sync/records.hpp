// What the sender writes to its standard output, and the receiver reads from its standard input.
// Both run on one architecture, so values go as they are in memory.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>

#include "programs/volume_sync/files.hpp"

namespace dockherd::volume_sync {

inline constexpr std::size_t block_size = 64u << 10;

/// Names are of the folder that was entered last.
enum class Record : char {
  folder,   ///< Name. Enters it.
  file,     ///< Name. Enters it; what it has stays.
  block,    ///< Offset, bytes.
  leave,    ///< Status, number of extended attributes, each one's name and value.
  special,  ///< Name, status, a symbolic link's target.
  link,     ///< Name, the path of the file's first name.
  remove,   ///< Name.
  end,      ///< Of a round.
};

class RecordWriter {
 public:
  template <typename... Parts>
  void write(const Parts&... parts) {
    (put(parts), ...);
  }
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

  std::uint64_t written_ = 0;
};

void read_bytes(void* bytes, std::size_t size);
std::string read_text();

template <typename Value>
Value read_value() {
  Value value{};
  read_bytes(&value, sizeof value);
  return value;
}

}  // namespace dockherd::volume_sync
