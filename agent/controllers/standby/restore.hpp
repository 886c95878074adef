// Restores a snapshot into this host's volumes. What they had is kept under another name.
#pragma once

#include <string>
#include "agent/controllers/standby/primary_guard.hpp"
#include "agent/controllers/standby/restic.hpp"
#include "agent/controllers/standby/volume_operations.hpp"
#include "agent/controllers/standby/volume_places.hpp"

namespace dockherd::agent {

struct RestoreOrder {
  std::string secret;
  Snapshot snapshot;
  std::map<std::string, std::string> names;  ///< Those that the snapshot's volumes get here.
  std::string owner;                         ///< Of volumes that are new.
};
DOCKHERD_JSON_STRUCT(RestoreOrder, secret, snapshot, names, owner)

class Restorer {
 public:
  Restorer(Herd& herd, VolumeBook& book, const Daemons& daemons, const MountedVolumes& mounted,
           VolumeTools& tools, PrimaryGuard& guard, const Restic& restic);
  void start();

  /// Returns {"kept"}. Volumes whose primary is away fail over to this host.
  asio::awaitable<Result<json>> restore(RestoreOrder order, MoveProgress& progress);

 private:
  /// The group of the volumes; null: they have none.
  Result<GroupVersion> check(const RestoreOrder& order) const;
  asio::awaitable<Result<void>> download(const RestoreOrder& order, std::string folder);
  asio::awaitable<Result<json>> install(const RestoreOrder& order, std::string folder);
  asio::awaitable<Result<bool>> install_volume(VolumeTool& tool, std::string from, std::string name,
                                               std::string owner, std::int64_t when);
  asio::awaitable<Result<void>> take_over(VolumeTool& tool, GroupVersion group, std::int64_t when);
  asio::awaitable<void> remove_downloads();

  Herd& herd_;
  VolumeBook& book_;
  const Daemons& daemons_;
  const MountedVolumes& mounted_;
  VolumeTools& tools_;
  PrimaryGuard& guard_;
  const Restic& restic_;
  LocalStore downloads_;
};

}  // namespace dockherd::agent
