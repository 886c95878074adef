// Carries a mount's calls out on the server's files.
#pragma once

#include <string>
#include "programs/shared_fs/watchers.hpp"

namespace dockherd::shared_fs {

/// Returns the call's result. `mount`: its id; 0 for one that caches nothing.
std::int64_t answer_call(Watchers& watchers, std::int64_t mount, const CallHead& head,
                         const std::string& path, const std::string& data, std::string& reply);

}  // namespace dockherd::shared_fs
