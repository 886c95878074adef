// This host's part of clusters: gives their containers network and files, and tells how they are.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "agent/controllers/clusters/cluster_plan.hpp"
#include "agent/controllers/clusters/idle_meter.hpp"
#include "agent/controllers/control_loop.hpp"
#include "agent/controllers/workloads/workload_containers.hpp"
#include "agent/runtime/helper_containers.hpp"
#include "agent/runtime/own_containers.hpp"
#include "agent/runtime/volume_book.hpp"
#include "agent/store/store.hpp"

namespace dockherd::agent {

class ClusterHost {
 public:
  ClusterHost(Herd& herd, const Store& store, const Daemons& daemons,
              const OwnContainers& own_containers, const HelperContainers& helpers,
              const WorkloadContainers& containers, const NetworkService& networks,
              ImagePuller& puller, const VolumeBook& volumes, ControlLoop& loop);

  /// Before any create. Does nothing unless the container is in a cluster.
  asio::awaitable<Result<void>> provide_for(const json& body, TimePoint deadline);
  asio::awaitable<Result<void>> provide(Cluster cluster, TimePoint deadline);
  /// Fails with image_pulling while it is on its way, and with a 404 when it cannot be had.
  asio::awaitable<Result<json>> fetch_image(std::string image);
  /// A ClusterPart by name, for those of these clusters that it knows.
  asio::awaitable<Result<json>> survey(std::vector<std::string> names);
  asio::awaitable<Result<void>> clear(Workload work);

 private:
  struct Provision {
    bool is_under_way = false;
    bool has_succeeded = false;  // At least once.
    Result<void> outcome;
    TimePoint needed{}, ended{};
  };

  /// Mounts files again after a boot, unmounts unused ones, and measures who is idle.
  void reconcile();
  std::map<std::string, WorkloadContainer> containers_of(const Cluster& cluster) const;
  std::shared_ptr<Provision> begin(const Cluster& cluster);
  asio::awaitable<void> carry_out(Cluster cluster, std::shared_ptr<Provision> provision);
  asio::awaitable<void> revive(const Cluster& cluster, bool lost_files);
  asio::awaitable<void> withdraw(std::string id, std::shared_ptr<Provision> provision);
  ClusterPart part_of(const Cluster& cluster) const;

  Herd& herd_;
  const Store& store_;
  const Daemons& daemons_;
  const OwnContainers& own_containers_;
  const HelperContainers& helpers_;
  const WorkloadContainers& containers_;
  const NetworkService& networks_;
  ImagePuller& puller_;
  const VolumeBook& volumes_;
  IdleMeter idle_;
  std::map<std::string, std::shared_ptr<Provision>> provisions_;  // By the cluster's id.
};

/// Asks all hosts. Forgotten hosts that the clusters know count as empty ones.
asio::awaitable<std::map<std::string, ClusterView>> survey_clusters(Herd& herd, const Store& store,
                                                                    std::vector<Cluster> clusters);

}  // namespace dockherd::agent
