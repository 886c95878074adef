// What a host does that a failover has left behind: it stops its containers for good, and keeps its
// data under another name.
#pragma once

#include <string>
#include "agent/controllers/standby/copy_holder.hpp"
#include "agent/controllers/standby/volume_places.hpp"
#include "agent/controllers/workloads/webhook.hpp"

namespace dockherd::agent {

class Retirement {
 public:
  Retirement(Herd& herd, VolumeBook& book, const Daemons& daemons, const MountedVolumes& mounted,
             VolumeTools& tools, CopyHolder& copies, Webhook& webhook, ControlLoop& loop);

 private:
  std::optional<Duration> reconcile();
  asio::awaitable<Result<void>> kill(std::string container);
  asio::awaitable<Result<void>> confirm(GroupVersion group, FormerHost former);
  asio::awaitable<Result<void>> remove_containers(GroupVersion group, FormerHost former);
  asio::awaitable<Result<void>> remove_container(Mounter mounter);
  asio::awaitable<Result<void>> put_data_aside(GroupVersion group, FormerHost former);
  asio::awaitable<Result<void>> turn_into_copy(VolumeTool& tool, GroupVersion group,
                                               FormerHost former);
  asio::awaitable<Result<void>> keep_data(VolumeTool& tool, GroupVersion group, FormerHost former,
                                          std::vector<std::string>& kept);

  Herd& herd_;
  VolumeBook& book_;
  const Daemons& daemons_;
  const MountedVolumes& mounted_;
  VolumeTools& tools_;
  CopyHolder& copies_;
  Webhook& webhook_;
  ControlLoop& loop_;
};

}  // namespace dockherd::agent
