// Works on the folder in which a daemon has its local volumes: NAME/_data has the files of each.
// Docker cannot rename a volume, and a rename works only within one mount.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "programs/volume_sync/files.hpp"

namespace dockherd::volume_sync {

/// A mark is a file beside _data, and goes with the volume. So a volume that has been created anew,
/// as on a new disk, is not taken for the one that the standby has a copy of.
std::string mark_of(int root, const std::string& volume);
/// An empty mark removes it.
void set_mark(int root, const std::string& volume, const std::string& mark);

using Stamps = std::map<std::string, std::int64_t>;

/// Stamps are more such files. Each has the moment of the last round that was sent to one standby,
/// and so goes back in time with the data. Returns them by name: "stamp-STANDBY", or "stamp" for
/// the one that applies to all standbys. Those that were written under another mark are left out.
Stamps stamps_of(int root, const std::string& volume);
/// `standby` is empty for the stamp that applies to all.
void set_stamp(int root, const std::string& volume, const std::string& standby,
               std::int64_t moment);

/// A folder that is missing is empty, too.
bool is_empty_folder(int root, const std::string& path);

/// Puts a folder in the place of an empty or missing one. A volume is left with an empty _data.
/// After a crash it can be repeated.
void move_folder(int root, const std::string& from, const std::string& to);

}  // namespace dockherd::volume_sync
