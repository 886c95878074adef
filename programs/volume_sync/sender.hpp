// Sends a folder in rounds, each with what has changed since the one before.
#pragma once

#include <map>
#include <utility>
#include <vector>

#include "programs/volume_sync/records.hpp"

namespace dockherd::volume_sync {

/// The bytes that a first round will about have.
std::uint64_t measure(int folder);

/// Keeps 24 bytes for each block of 64 KiB, and about 200 for each entry.
class Sender {
 public:
  /// Each folder in `root` is a mount of its own. A file that has changed within `settles_in`
  /// seconds is read again in the next round.
  Sender(int root, std::int64_t settles_in) : root_(root), settles_in_(settles_in) {}

  /// Returns the bytes sent. Until the last round, entries may change and vanish while they are
  /// read.
  std::uint64_t send_round(bool is_last);

 private:
  struct Block {
    off_t offset = 0;
    std::pair<std::uint64_t, std::uint64_t> hash;
  };
  /// What the receiver has.
  struct Sent {
    mode_t type = 0;  ///< 0 for a hard link to a file sent earlier, and if nothing was sent.
    ino_t inode = 0;
    std::int64_t changed = -1;  ///< Its ctime; -1 if that was too recent to rely on.
    std::vector<Block> blocks;  ///< By offset.
    std::map<std::string, Sent> entries;
  };

  void send_entries(int folder, Sent& sent);
  void send_entry(int folder, const std::string& name, Sent& sent);
  void send_content(int folder, const std::string& name, const Status& status, Sent& sent);
  void send_blocks(int file, const Status& status, Sent& sent);
  bool send_as_link(const std::string& name, const Status& status);
  /// Has the receiver enter the folders of the path first.
  RecordWriter& output();
  std::string path_of(const std::string& name) const;

  int root_;
  std::int64_t settles_in_;
  bool is_last_ = false;
  bool has_exact_times_ = false;  // The current mount.
  RecordWriter output_;
  Sent sent_;
  std::vector<std::string> path_;
  std::size_t entered_ = 0;  // How much of the path the receiver has entered.
  std::map<std::pair<dev_t, ino_t>, std::string> first_names_;
  std::string buffer_ = std::string(block_size, '\0');
};

}  // namespace dockherd::volume_sync
