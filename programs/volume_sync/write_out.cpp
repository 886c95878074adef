#include "programs/volume_sync/write_out.hpp"

#include <fcntl.h>
#include <algorithm>

namespace dockherd::volume_sync {

namespace {

constexpr off_t disk_piece = 512 << 10;
/// Of a file's scattered changes a piece has only a few, which would leave a remote disk idle.
constexpr off_t pieces_under_way = 4;
/// A sparse file may be as long as a disk.
constexpr off_t most_pieces_of_a_file = 16'384;
constexpr unsigned after_earlier_writes = SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE;

/// A length of 0 is up to the file's end. Some sandboxes lack the call, and then nothing is paced.
/// Other errors must be passed on, as no fsync reports them again.
void pace(int file, off_t offset, off_t length, unsigned flags) {
  const int result = ::sync_file_range(file, offset, length, flags);
  if (result < 0 && errno != ENOSYS && errno != EPERM && errno != EINVAL) checked(result, "flush");
}

}  // namespace

void write_out(int file, const Status& status) {
  const off_t piece = std::max(disk_piece, status.st_size / most_pieces_of_a_file);
  for (off_t offset = 0; offset + piece < status.st_size; offset += piece) {
    if (const off_t earlier = offset - pieces_under_way * piece; earlier >= 0)
      pace(file, earlier, piece, SYNC_FILE_RANGE_WAIT_BEFORE);
    pace(file, offset, piece, SYNC_FILE_RANGE_WRITE);
  }
  // Only with all three flags does the kernel skip no page.
  checked(::sync_file_range(file, 0, 0, after_earlier_writes | SYNC_FILE_RANGE_WAIT_AFTER),
          "flush");
}

void WriteBehind::wrote(int file, std::size_t bytes) {
  dirty_ += bytes;
  if (dirty_ < disk_piece) return;
  dirty_ = 0;
  pace(file, 0, 0, after_earlier_writes);
}

}  // namespace dockherd::volume_sync
