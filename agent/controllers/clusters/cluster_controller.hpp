// The leader's work on clusters: creates, starts, replaces, stops and removes members until the
// last generation is observed. After that it leaves them alone, until the cluster is idle or
// expires.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "agent/controllers/clusters/cluster_host.hpp"
#include "agent/controllers/jobs/job_actions.hpp"
#include "agent/controllers/leader.hpp"
#include "agent/controllers/workloads/webhook.hpp"
#include "agent/runtime/container_service.hpp"
#include "agent/runtime/creator.hpp"

namespace dockherd::agent {

class ClusterController {
 public:
  ClusterController(Herd& herd, Store& store, const Daemons& daemons, Creator& creator,
                    ContainerService& containers, Leader& leader, ControlLoop& loop,
                    Webhook& webhook, JobBook& book, JobActions& jobs);

 private:
  struct Pace {
    std::int64_t generation = 0;
    TimePoint changed{}, next{};
  };

  void reconcile();
  asio::awaitable<Result<void>> carry_out(const Cluster& cluster, NodeChange change);
  asio::awaitable<Result<void>> tend(Cluster cluster);
  asio::awaitable<Result<void>> apply(Cluster cluster, std::vector<NodeChange> changes,
                                      std::set<std::string>& started);
  asio::awaitable<Result<void>> follow_clock(Cluster cluster, const ClusterPlan& plan);
  std::int64_t last_job_activity(const Cluster& cluster, std::int64_t now);

  Herd& herd_;
  Store& store_;
  const Daemons& daemons_;
  Creator& creator_;
  ContainerService& containers_;
  Leader& leader_;
  ControlLoop& loop_;
  Webhook& webhook_;
  JobBook& book_;
  JobActions& jobs_;
  std::map<std::string, Pace> paces_;  // By the cluster's id.
};

}  // namespace dockherd::agent
