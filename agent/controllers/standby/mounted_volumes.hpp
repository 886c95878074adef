// Which containers of this host mount which volumes.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>
#include "agent/runtime/volume_group.hpp"
#include "agent/state/host_daemon.hpp"

namespace dockherd::agent {

struct Mounter {
  std::string id, name, owner, state;
  std::string service;  ///< That of a task.
  std::int64_t created = 0;
  std::map<std::string, bool> volumes;  ///< Whether it may write to each.
  bool is_herds_own = false;            ///< As the server of a cluster's files.
  bool is_of_a_job = false;
  bool is_on_the_move = false;  ///< It has a temporary name.
  TimePoint last_ran = TimePoint::min();
  std::string compose_service = {};  ///< That of a container of `docker compose up`.

  bool runs() const { return state == "running" || state == "paused" || state == "restarting"; }
};

/// Containers that only copy volumes are left out, and so are those that a failover has replaced.
class MountedVolumes {
 public:
  MountedVolumes(Herd& herd, const Daemons& daemons);

  const std::map<std::string, Mounter>& all() const { return mounters_; }
  /// Those that mount any of the volumes, oldest first.
  std::vector<Mounter> of(const std::set<std::string>& volumes) const;
  /// Empty when it is not among them.
  std::vector<std::string> volumes_of(const std::string& container) const;
  /// The ids of those that have to be frozen for a round.
  std::vector<std::string> writers_of(const std::set<std::string>& volumes) const;
  /// Waits until this shows what the daemon has now.
  asio::awaitable<Result<void>> catch_up() const;

  /// Both are kept until they may have changed. Null: there is none.
  asio::awaitable<Result<json>> inspect_container(std::string id);
  asio::awaitable<Result<json>> inspect_volume(std::string name);

  Signal<> changed;

 private:
  void listed(const docker_client::ContainerSummary& summary);
  void forget(const std::string& id);
  asio::awaitable<void> remove_unless_it_runs(std::string id);

  Herd& herd_;
  const Daemons& daemons_;
  std::map<std::string, Mounter> mounters_;
  std::map<std::string, std::string> listed_as_;
  std::map<std::string, json> containers_, volumes_;
  std::uint64_t changes_ = 0;
};

std::set<std::string> volume_names(const VolumeGroup& group);

}  // namespace dockherd::agent
