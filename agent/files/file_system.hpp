// Shows the server's files by FUSE, as the folder "files" of a mount. Without the mount that folder
// is not there, so no container starts with an empty one.
#pragma once

#include <string>

#include "agent/files/client.hpp"

namespace dockherd::files {

/// Mounts at FOLDER/mount until SIGTERM.
void mount_files(const std::string& folder, Client& client);

}  // namespace dockherd::files
