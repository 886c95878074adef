// The parts of a node that moves work with.
#pragma once

#include "agent/claims/quota_arbiter.hpp"
#include "agent/runtime/action_executor.hpp"
#include "agent/runtime/host_chooser.hpp"
#include "agent/runtime/replace/move_port.hpp"

namespace dockherd::agent {

/// Owned by Node.
struct MoveParts {
  Herd& herd;
  engine_api::HerdPort& hosts;
  docker_client::Docker& docker;
  VerbExecutor& executor;
  HostChooser& chooser;
  QuotaJudge& quotas;
  MovePort& port;

  asio::awaitable<void> pause(Duration time) const {
    return herd.clock.sleep_until(herd.clock.now() + time);
  }
};

}  // namespace dockherd::agent
