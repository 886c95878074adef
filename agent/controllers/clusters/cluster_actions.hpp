// The actions of docs/guides/clusters.md. Any agent answers them by itself.
#pragma once

#include "agent/controllers/clusters/cluster_setup.hpp"
#include "agent/controllers/jobs/job_actions.hpp"

namespace dockherd::agent {

class ClusterActions {
 public:
  ClusterActions(Herd& herd, Store& store, const Daemons& daemons, QuotaArbiter& quotas,
                 JobActions& jobs)
      : herd_(herd),
        store_(store),
        daemons_(daemons),
        jobs_(jobs),
        setup_(herd, store, daemons, quotas) {}

  asio::awaitable<Result<json>> serve(WorkloadAction action, trust::Principal caller);

 private:
  Herd& herd_;
  Store& store_;
  const Daemons& daemons_;
  JobActions& jobs_;
  ClusterSetup setup_;
};

}  // namespace dockherd::agent
