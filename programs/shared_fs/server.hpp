// Serves one folder, with a thread for each connection. The folder becomes its root, so no path
// leads out of it.
#pragma once

#include <string>

namespace dockherd::shared_fs {

[[noreturn]] void serve(const std::string& folder, const std::string& secret);

}  // namespace dockherd::shared_fs
