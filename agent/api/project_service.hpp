// The actions `deploy`, `rollback` and `list-releases`. They make the calls that the command line
// makes.
#pragma once

#include "agent/actions/actions.hpp"
#include "agent/state/host_daemon.hpp"
#include "engine_api/herd/swarm_port.hpp"

namespace dockherd::agent {

class ProjectService {
 public:
  ProjectService(Herd& herd, const Daemons& daemons) : herd_(herd), daemons_(daemons) {}

  static bool serves(const WorkloadAction& action);
  asio::awaitable<Result<json>> serve(WorkloadAction action, trust::Principal caller);

 private:
  asio::awaitable<Result<json>> call_in_turn(engine_api::SwarmRequest request, TimePoint deadline);
  asio::awaitable<Result<void>> wait_for_release(engine_api::SwarmRequest question, json plan,
                                                 TimePoint deadline);

  Herd& herd_;
  const Daemons& daemons_;
};

}  // namespace dockherd::agent
