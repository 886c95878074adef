#include "programs/volume_sync/records.hpp"

#include <cstdio>
#include <stdexcept>
#include <utility>

namespace dockherd::volume_sync {

void RecordWriter::put_bytes(const void* bytes, std::size_t size) {
  if (std::fwrite(bytes, 1, size, stdout) != size) throw std::runtime_error("the output has ended");
  written_ += size;
}

std::uint64_t RecordWriter::flush() {
  checked(std::fflush(stdout), "the output");
  return std::exchange(written_, 0);
}

void read_bytes(void* bytes, std::size_t size) {
  if (std::fread(bytes, 1, size, stdin) != size) throw std::runtime_error("the input has ended");
}

std::string read_text() {
  const auto size = read_value<std::size_t>();
  if (size > block_size) throw std::runtime_error("the input is not understood");
  std::string text(size, '\0');
  read_bytes(text.data(), size);
  return text;
}

}  // namespace dockherd::volume_sync
