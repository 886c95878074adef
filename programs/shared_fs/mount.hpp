// Shows the server's files by FUSE, as the folder "files" of a mount. Without the mount that folder
// is not there, so no container starts with an empty one.
#pragma once

#include <string>
#include "programs/shared_fs/client.hpp"

namespace dockherd::shared_fs {

/// Mounts at FOLDER/mount until SIGTERM.
void mount_files(const std::string& folder, Client& client);

}  // namespace dockherd::shared_fs
