// Restores a snapshot into this host's volumes. What they had is kept under another name.
#pragma once

#include <string>
#include "agent/controllers/standby/group_finder.hpp"
#include "agent/controllers/standby/primary_guard.hpp"
#include "agent/controllers/standby/replicator.hpp"
#include "agent/controllers/standby/restic.hpp"
#include "agent/controllers/standby/unfinished_restores.hpp"
#include "agent/controllers/standby/volume_operations.hpp"
#include "agent/controllers/standby/volume_places.hpp"

namespace dockherd::agent {

struct RestoreOrder {
  std::string secret;
  Snapshot snapshot;
  std::map<std::string, std::string> names;        ///< Those that the snapshot's volumes get here.
  std::string owner;                               ///< Of volumes that are new.
  std::map<std::string, std::string> owners = {};  ///< Of those that exist, which may differ.
  std::string user = {};                           ///< The operator who asks; empty for an admin.
};
DOCKHERD_JSON_STRUCT(RestoreOrder, secret, snapshot, names, owner, owners, user)

class Restorer {
 public:
  Restorer(Herd& herd, LocalStore& local, VolumeBook& book, const Daemons& daemons,
           const MountedVolumes& mounted, VolumeTools& tools, PrimaryGuard& guard,
           GroupFinder& finder, Replicator& replicator, const OwnContainers& containers,
           const Restic& restic);
  void start();

  /// Returns {"kept", "notes"}. Containers that run on the volumes are stopped for the exchange,
  /// and started again. Volumes whose primary is away fail over to this host.
  asio::awaitable<Result<json>> restore(RestoreOrder order, MoveProgress& progress);

 private:
  struct Hold {
    std::shared_ptr<void> pin;  ///< Null when the volumes need no record that they do not have.
    std::string warning;        ///< When they need one, and it cannot be written.
  };

  /// The group of the volumes; null: they have none.
  Result<GroupVersion> check(const RestoreOrder& order) const;
  placement::VolumeLabels labels_for(const RestoreOrder& order, const std::string& volume) const;
  asio::awaitable<Result<void>> download(const RestoreOrder& order, std::string folder);
  asio::awaitable<Result<json>> install(const RestoreOrder& order, std::string folder,
                                        MoveProgress& progress);
  asio::awaitable<Result<std::string>> install_volume(VolumeTool& tool, std::string from,
                                                      std::string name,
                                                      placement::VolumeLabels labels,
                                                      std::int64_t when);
  asio::awaitable<Result<void>> take_over(VolumeTool& tool, GroupVersion group, std::int64_t when);
  asio::awaitable<Result<Hold>> pin_if_in_use(const RestoreOrder& order);
  asio::awaitable<Result<json>> exchange(VolumeTool& tool, const RestoreOrder& order,
                                         std::string folder, std::int64_t when);
  asio::awaitable<Result<void>> note_restoring(GroupVersion group, bool is_restoring);
  asio::awaitable<Result<void>> note_restored(GroupVersion group, MoveProgress& progress);
  asio::awaitable<Result<json>> exchange_unmarked(VolumeTool& tool, const RestoreOrder& order,
                                                  std::string folder, GroupVersion group,
                                                  MoveProgress& progress);
  asio::awaitable<Result<json>> exchange_in_group(VolumeTool& tool, const RestoreOrder& order,
                                                  std::string folder, GroupVersion group,
                                                  MoveProgress& progress);
  asio::awaitable<void> remove_downloads();

  Herd& herd_;
  VolumeBook& book_;
  const Daemons& daemons_;
  const MountedVolumes& mounted_;
  VolumeTools& tools_;
  PrimaryGuard& guard_;
  GroupFinder& finder_;
  Replicator& replicator_;
  const OwnContainers& containers_;
  const Restic& restic_;
  LabelStore downloads_;
  UnfinishedRestores unfinished_;
};

}  // namespace dockherd::agent
