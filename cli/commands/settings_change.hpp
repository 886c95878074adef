// Changes what holds for the whole herd, and tells which hosts have it.
#pragma once

#include "cli/herd/herd_client.hpp"

namespace dockherd::cli {

/// `changes` as for the action change-settings. Fails when the herd has not taken them. Else it
/// waits a moment for all hosts, and returns the exit code: failed when a host will never take
/// them.
Result<int> change_settings(HerdClient& herd, const json& changes);

}  // namespace dockherd::cli
