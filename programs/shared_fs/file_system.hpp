// Answers the kernel's requests to a mount.
#pragma once

#include <fuse3/fuse_lowlevel.h>

namespace dockherd::shared_fs {

/// Their user data is a MountedFiles.
fuse_lowlevel_ops operations();

}  // namespace dockherd::shared_fs
