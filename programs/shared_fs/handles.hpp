// The server's handles of open files: an open file stays the file that was opened, or is stale.
#pragma once

#include <cstdint>
#include <string>

#include "base/owned_descriptor.hpp"

namespace dockherd::shared_fs {

/// A positive number of the file's inode and its generation: a new file often gets the inode of one
/// that was just removed. -1 with errno when there is none.
std::int64_t handle_of(int descriptor, bool is_for_writing);

/// Opens the handle's file, or with the handle 0 whatever has that path. A file that is open for
/// writing is looked for when it has been renamed. Not so for readers: the kernel of their host has
/// one cache for the old and the new file of a path. Not open, with errno, when it is not found.
/// `found` is set to its path.
OwnedDescriptor open_by_handle(const char* path, std::int64_t handle, int flags,
                               std::string& found);

}  // namespace dockherd::shared_fs
