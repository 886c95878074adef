// Copies a folder of this machine into a cluster's shared files, before its members start.
#pragma once

#include <filesystem>
#include <string>

#include "cli/herd/herd_client.hpp"

namespace dockherd::cli {

/// What is in the folder, as a tar archive; empty when there is nothing. Fails beyond 256 MiB.
Result<std::string> pack_folder(const std::filesystem::path& folder);

/// `up` is the action that makes the cluster, if it is not there or has no shared files yet. Its
/// members are then left stopped.
Result<void> upload_to_share(HerdClient& herd, json up, std::string archive);

}  // namespace dockherd::cli
