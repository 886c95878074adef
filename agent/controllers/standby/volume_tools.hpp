// Runs dockherd-carrier in helper containers, with the mounts that each job needs.
#pragma once

#include <string>
#include "agent/controllers/standby/volume_tool.hpp"
#include "agent/runtime/helper_containers.hpp"
#include "agent/runtime/volume_group.hpp"

namespace dockherd::agent {

// Where the helpers have their mounts.
inline const std::string volumes_mount = "/docker", cgroups_mount = "/cgroup",
                         copy_mount = "/dockherd";

/// Paths below the daemon's folder of volumes.
inline std::string data_path(const std::string& volume) {
  return volume + "/_data";
}
inline std::string copy_path(const VolumeGroup& group, const std::string& volume) {
  return data_path(group.copy_volume()) + "/volumes/" + volume;
}

class VolumeTools {
 public:
  /// `port` may be null.
  VolumeTools(Herd& herd, const Daemons& daemons, NetworkService& networks, VolumeToolPort* port);

  /// It has all local volumes and the cgroups. It mounts no volume by name, so Docker lets users
  /// remove them.
  asio::awaitable<Result<Tool>> on_volumes();
  /// It has one volume, the host's network and programs, and a `folder` of the host unless that is
  /// empty. Without a volume its files go with it.
  asio::awaitable<Result<Tool>> with_host_programs(std::string volume, std::string folder);

  /// The helper of the Fence. It has the host's processes and cgroups, and replaces an earlier one.
  asio::awaitable<Result<Tool>> start_fence();
  asio::awaitable<Result<void>> remove_fence();

  /// The receiver of a standby's copy. It stays when it has ended, so that no prune takes the copy.
  std::string receiver_of(const std::string& group_id) const;
  asio::awaitable<Result<void>> create_receiver(const VolumeGroup& group);
  asio::awaitable<Result<Tool>> start(HostDaemon host, std::string container);

  /// "100000.100000" for a daemon with userns-remap; else empty.
  asio::awaitable<Result<std::string>> user_range();

 private:
  asio::awaitable<Result<std::string>> docker_root();
  asio::awaitable<Result<Tool>> run_once(json body, std::string first_order);

  const Daemons& daemons_;
  HelperContainers helpers_;
  VolumeToolPort* port_;
  std::optional<std::string> docker_root_;
};

/// The beginning of the names of helpers that are of no use once they have ended.
inline constexpr std::string_view passing_tool_prefix = "dockherd-volumes-";

}  // namespace dockherd::agent
