// Brings a cluster's shared files to this host, as a volume: from the herd's storage, or by
// dockherd-files from their home.
#pragma once

#include <string>

#include "agent/controllers/workloads/cluster.hpp"
#include "agent/runtime/helper_containers.hpp"
#include "agent/runtime/volume_book.hpp"

namespace dockherd::agent {

/// The body of POST /volumes/create for a folder of the setting sharedFiles. Pure.
json storage_volume(const std::string& name, const std::string& storage, const std::string& folder);

/// Returns whether the files were mounted again: then containers that ran before have lost them.
asio::awaitable<Result<bool>> provide_files(const HelperContainers& helpers,
                                            const VolumeBook& volumes, const Cluster& cluster);
/// Unmounts them.
asio::awaitable<Result<void>> withdraw_files(const HelperContainers& helpers,
                                             std::string cluster_id);

}  // namespace dockherd::agent
