// Gathers what all hosts know of volumes, their standbys and their backups.
#pragma once

#include <map>
#include <string>
#include "agent/api/volume_rows.hpp"
#include "agent/controllers/standby/backups.hpp"
#include "agent/controllers/standby/takeover.hpp"
#include "agent/store/agent_steps.hpp"
#include "herd_api/node_figures.hpp"

namespace dockherd::agent {

class VolumeList {
 public:
  VolumeList(Herd& herd, const Store& store, const VolumeBook& book, const Daemons& daemons,
             const MountedVolumes& mounted, const PrimaryGuard& guard, const Replicator& replicator,
             const CopyHolder& copies, const Takeover& takeover, const Backups& backups)
      : herd_(herd),
        store_(store),
        book_(book),
        daemons_(daemons),
        mounted_(mounted),
        guard_(guard),
        replicator_(replicator),
        copies_(copies),
        takeover_(takeover),
        backups_(backups) {}

  /// {"volumes", "missing"}, as far as the caller may see them. `only`: one volume, by Docker's
  /// name. The daemons walk all files for the sizes, so those of the last `sizes_for` will do;
  /// nothing: they are not asked.
  asio::awaitable<json> list(trust::Principal caller, std::string only,
                             std::optional<Duration> sizes_for);

  /// The rows of the volumes that have standbys or backups. Only their hosts' agents are asked.
  asio::awaitable<json> list_groups();

  HostVolumeStatus own_status() const;
  std::vector<herd_api::VolumeFigures> own_figures() const;

 private:
  using CopiesByGroup = std::map<std::string, std::map<std::string, CopyReport>>;  // Then by host.

  asio::awaitable<void> measure(Duration sizes_for);
  asio::awaitable<void> ask_standbys(GroupVersion group, std::shared_ptr<CopiesByGroup> all);
  asio::awaitable<CopiesByGroup> copies_of(std::vector<GroupVersion> groups);
  asio::awaitable<void> add_groups(std::map<std::string, json>& rows, std::string only,
                                   StepAnswers answers, bool are_sizes_new);
  void add_clusters(std::map<std::string, json>& rows) const;

  Herd& herd_;
  const Store& store_;
  const VolumeBook& book_;
  const Daemons& daemons_;
  const MountedVolumes& mounted_;
  const PrimaryGuard& guard_;
  const Replicator& replicator_;
  const CopyHolder& copies_;
  const Takeover& takeover_;
  const Backups& backups_;
  std::map<std::string, engine_api::VolumeUsages> usages_;  // By host.
  std::optional<TimePoint> measured_;
};

}  // namespace dockherd::agent
