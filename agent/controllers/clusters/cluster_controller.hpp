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
#include "agent/controllers/workloads/webhook.hpp"

namespace dockherd::agent {

/// One thread only.
class ClusterKeeper {
 public:
  ClusterKeeper(const WorkParts& parts, Keeper& keeper, Webhook& webhook, JobBook& book,
                JobVerbs& jobs)
      : parts_(parts), keeper_(keeper), webhook_(webhook), book_(book), jobs_(jobs) {}

  void look();

 private:
  struct Pace {
    std::int64_t wish = 0;
    TimePoint wished{}, next{};
  };

  asio::awaitable<Result<void>> tend(Cluster cluster);
  asio::awaitable<Result<void>> apply(Cluster cluster, std::vector<NodeChange> changes,
                                      std::set<std::string>& started);
  asio::awaitable<Result<void>> follow_clock(Cluster cluster, const ClusterPlan& plan);
  bool is_idle(const Cluster& cluster, const ClusterPlan& plan);

  const WorkParts& parts_;
  Keeper& keeper_;
  Webhook& webhook_;
  JobBook& book_;
  JobVerbs& jobs_;
  std::map<std::string, Pace> paces_;  // By the cluster's id.
};

}  // namespace dockherd::agent
