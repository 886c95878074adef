// Writes a cluster's record from a request, or changes the existing one: the actions
// create-cluster, up, scale-cluster and extend-cluster.
#pragma once

#include "agent/claims/quota_arbiter.hpp"
#include "agent/controllers/workloads/cluster.hpp"
#include "agent/controllers/workloads/fields.hpp"
#include "agent/state/host_daemon.hpp"
#include "agent/store/store.hpp"

namespace dockherd::agent {

class ClusterSetup {
 public:
  ClusterSetup(Herd& herd, Store& store, const Daemons& daemons, QuotaArbiter& quotas)
      : herd_(herd), store_(store), daemons_(daemons), quotas_(quotas) {}

  asio::awaitable<Result<void>> set_up(WorkloadAction action, trust::Principal caller);
  asio::awaitable<Result<void>> scale(Cluster cluster, Fields& fields);
  asio::awaitable<Result<void>> extend(Cluster cluster, Fields& fields, trust::Principal caller);

 private:
  Herd& herd_;
  Store& store_;
  const Daemons& daemons_;
  QuotaArbiter& quotas_;
};

}  // namespace dockherd::agent
