// Evens out the hosts, on request or by itself.
#pragma once

#include "agent/controllers/control_loop.hpp"

namespace dockherd::agent {

/// Plans and, unless it is a dry run, begins the moves. Returns their rows. `retries`: also
/// containers whose last move has failed.
asio::awaitable<Result<json>> rebalance(Herd& herd, config::Rebalancing bounds, bool dry_run,
                                        bool retries);

/// Rebalances at the interval that the settings give, if any.
class Rebalancer {
 public:
  Rebalancer(Herd& herd, engine_api::HerdPort& hosts, ControlLoop& loop);

 private:
  asio::awaitable<Result<void>> take_turn();

  Herd& herd_;
  engine_api::HerdPort& hosts_;
  // Held until the next interval, so that only one agent of the herd rebalances in each.
  std::shared_ptr<void> turn_;
};

}  // namespace dockherd::agent
