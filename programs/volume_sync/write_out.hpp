// Writes dirty pages to the disk in small pieces. Hundreds of MB at once would fill the disk's
// queue, and each fsync of a database on that disk would wait behind them.
#pragma once

#include "programs/volume_sync/files.hpp"

namespace dockherd::volume_sync {

/// Returns when the pages that were dirty at the call have been written.
void write_out(int file, const Status& status);

/// For files that this program writes. They still need their fsync.
class WriteBehind {
 public:
  void wrote(int file, std::size_t bytes);

 private:
  std::size_t dirty_ = 0;
};

}  // namespace dockherd::volume_sync
