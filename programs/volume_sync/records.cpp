#include "programs/volume_sync/records.hpp"

#include <stdexcept>
#include <utility>

namespace dockherd::volume_sync {

namespace {

void write_to(std::FILE* stream, const void* bytes, std::size_t size) {
  if (stream != nullptr && std::fwrite(bytes, 1, size, stream) != size) checked(-1, "writing");
}

}  // namespace

Metadata metadata_of(const Status& status) {
  return {status.st_mode,
          status.st_uid,
          status.st_gid,
          S_ISREG(status.st_mode) ? status.st_size : 0,
          static_cast<std::int64_t>(status.st_rdev),
          {status.st_atim, status.st_mtim}};
}

void RecordWriter::put_bytes(const void* bytes, std::size_t size) {
  written_ += size;
  if (held_.size() + size <= most_held_) {
    held_.append(static_cast<const char*>(bytes), size);
    return;
  }
  if (most_held_ > 0) write_held();
  write_to(stream_, bytes, size);
}

void RecordWriter::write_held() {
  const std::string held = std::exchange(held_, std::string());
  most_held_ = 0;
  write_to(stream_, held.data(), held.size());
}

std::uint64_t RecordWriter::flush() {
  write_held();
  if (stream_ != nullptr) checked(std::fflush(stream_), "writing");
  return std::exchange(written_, 0);
}

void RecordReader::read_bytes(void* bytes, std::size_t size) {
  if (std::fread(bytes, 1, size, stream_) != size) throw std::runtime_error("the input has ended");
  if (copy_ == nullptr) return;
  write_to(copy_, bytes, size);
  behind_.wrote(::fileno(copy_), size);
}

std::string RecordReader::text() {
  const auto size = value<std::size_t>();
  if (size > longest_text) throw std::runtime_error("the input is not understood");
  std::string read(size, '\0');
  read_bytes(read.data(), size);
  return read;
}

ExtendedAttributes RecordReader::attributes() {
  ExtendedAttributes read;
  for (auto count = value<std::size_t>(); count > 0; --count) {
    const std::string name = text();
    read[name] = text();
  }
  return read;
}

void RecordReader::skip_pass() {
  for (auto record = value<Record>(); record != Record::end; record = value<Record>()) {
    if (record == Record::leave) {
      value<Metadata>();
      attributes();
      continue;
    }
    if (record == Record::block) value<off_t>();
    text();
    if (record == Record::special) value<Metadata>();
    if (record == Record::special || record == Record::link || record == Record::rename) text();
  }
}

}  // namespace dockherd::volume_sync
