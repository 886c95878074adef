// Opens a workspace in the browser. Browsers take names below "localhost" for this machine, so for
// these a port here leads to the herd's ingress.
#pragma once

#include "cli/herd/herd_client.hpp"

namespace dockherd::cli {

/// `answer` is that of open-cluster. With such a port it returns only on an error.
int open_workspace(HerdClient& herd, const json& answer);

}  // namespace dockherd::cli
