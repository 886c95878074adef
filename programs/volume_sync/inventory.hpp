// What a receiver has, as the sender knows it. A standby sends it when a new sender begins, so that
// only the differences travel then, too.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "programs/volume_sync/block_hashes.hpp"
#include "programs/volume_sync/records.hpp"

namespace dockherd::volume_sync {

/// How long before its last reading an entry had last changed. Times are coarse, and a write gets
/// its time before its bytes are there.
enum class Quiet : char { no, for_seconds, settled };

/// Takes 2 MB for each GB, and about 400 bytes for each entry.
struct Inventory {
  mode_t type = 0;             ///< 0 for a hard link, and if nothing was sent.
  std::string link;            ///< The path of a hard link's first name.
  std::uint64_t metadata = 0;  ///< A hash.
  std::vector<Chunk> chunks;
  std::map<std::string, Inventory> entries;

  // Of the sender's own entry, when it was last read.
  ino_t inode = 0;
  std::int64_t changed = 0;  ///< Its ctime.
  Quiet quiet = Quiet::no;
};

void write_inventory(RecordWriter& output, const Inventory& inventory);
Inventory read_inventory(RecordReader& input);

}  // namespace dockherd::volume_sync
