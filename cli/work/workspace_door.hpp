// Opens a workspace in the browser. Browsers take names below "localhost" for this machine, so for
// these a port here leads to the workspace.
#pragma once

#include "cli/herd/herd_client.hpp"

namespace dockherd::cli {

/// `answer` is that of open-cluster. With such a port it returns after Ctrl-C.
int open_workspace(HerdClient& herd, const json& answer);

}  // namespace dockherd::cli
