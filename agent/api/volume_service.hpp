// The actions about volumes, their standbys and their backups, and the steps that agents ask of
// each other for them.
#pragma once

#include <string>
#include "agent/actions/actions.hpp"
#include "agent/api/volume_list.hpp"
#include "agent/controllers/standby/failover.hpp"
#include "agent/controllers/standby/handover.hpp"
#include "agent/controllers/standby/restore.hpp"

namespace dockherd::agent {

class VolumeService {
 public:
  VolumeService(Herd& herd, Store& store, const VolumeBook& book, const Daemons& daemons,
                VolumeList& list, CopyHolder& copies, Failover& failover, Handover& handover,
                Backups& backups, Restorer& restorer, const Restic& restic)
      : herd_(herd),
        store_(store),
        book_(book),
        daemons_(daemons),
        list_(list),
        copies_(copies),
        failover_(failover),
        handover_(handover),
        backups_(backups),
        restorer_(restorer),
        restic_(restic),
        operations_(herd) {}

  static bool serves(const WorkloadAction& action);
  asio::awaitable<Result<json>> serve(WorkloadAction action, trust::Principal caller);

 private:
  // In volume_service_steps.cpp.
  asio::awaitable<Result<json>> take_step(json body);
  asio::awaitable<Result<json>> take_step_on_copy(std::string operation, json body);
  asio::awaitable<Result<json>> switch_over(std::string volume, std::string to,
                                            MoveProgress& progress);

  /// Docker's name for what a user calls a volume.
  std::string volume_called(const std::string& name, const trust::Principal& caller) const;
  /// Its row; null when the caller has no such volume.
  asio::awaitable<json> row_of_volume(std::string volume, trust::Principal caller);
  /// Also by the name of a container or a service that mounts it.
  Result<GroupVersion> group_called(const std::string& name, const trust::Principal& caller) const;

  asio::awaitable<Result<json>> label(json fields, trust::Principal caller);
  asio::awaitable<Result<json>> fail_over(json fields, trust::Principal caller);
  asio::awaitable<Result<json>> hand_over(GroupVersion group, std::string to, bool is_dry_run);

  // In volume_service_backups.cpp.
  asio::awaitable<Result<json>> back_up(json fields, trust::Principal caller);
  asio::awaitable<Result<Snapshots>> snapshots(std::string volume, std::string secret,
                                               trust::Principal caller);
  asio::awaitable<Result<json>> list_snapshots(json fields, trust::Principal caller);
  asio::awaitable<Result<json>> restore(json fields, trust::Principal caller);
  asio::awaitable<Result<std::string>> place_restore(RestoreOrder& order, trust::Principal caller);
  Result<std::string> secret_for(const json& fields, const std::string& volume) const;

  Herd& herd_;
  Store& store_;
  const VolumeBook& book_;
  const Daemons& daemons_;
  VolumeList& list_;
  CopyHolder& copies_;
  Failover& failover_;
  Handover& handover_;
  Backups& backups_;
  Restorer& restorer_;
  const Restic& restic_;
  VolumeOperations operations_;
};

Error no_such_volume(const std::string& name);

}  // namespace dockherd::agent
