// The keeper's work on clusters: makes, starts, stops and removes nodes until the last wish is
// fulfilled. After that it leaves them alone, until the cluster is idle or expires.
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

/// One thread only.
class ClusterKeeper {
 public:
  ClusterKeeper(Herd& herd, Store& store, const Daemons& daemons, Creator& creator,
                ContainerService& containers, Keeper& keeper, ControlLoop& loop, Webhook& webhook,
                JobBook& book, JobVerbs& jobs);

 private:
  struct Pace {
    std::int64_t wish = 0;
    TimePoint wished{}, next{};
  };

  void reconcile();
  asio::awaitable<Result<json>> carry_out(Verb verb, trust::Principal owner);
  asio::awaitable<Result<void>> tend(Cluster cluster);
  asio::awaitable<Result<void>> apply(Cluster cluster, std::vector<NodeChange> changes,
                                      std::set<std::string>& started);
  asio::awaitable<Result<void>> follow_clock(Cluster cluster, const ClusterPlan& plan);
  bool is_idle(const Cluster& cluster, const ClusterPlan& plan);

  Herd& herd_;
  Store& store_;
  const Daemons& daemons_;
  Creator& creator_;
  ContainerService& containers_;
  Keeper& keeper_;
  ControlLoop& loop_;
  Webhook& webhook_;
  JobBook& book_;
  JobVerbs& jobs_;
  std::map<std::string, Pace> paces_;  // By the cluster's id.
};

}  // namespace dockherd::agent
