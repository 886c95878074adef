// Carries out the rolling updates that clients have asked of this agent. They continue without the
// client. If this agent stops, the container whose turn it is gets updated, and no further one.
#pragma once

#include <list>

#include "agent/controllers/control_loop.hpp"
#include "agent/controllers/updates/rolling_update.hpp"
#include "agent/state/host_daemon.hpp"

namespace dockherd::agent {

class UpdateController {
 public:
  UpdateController(Herd& herd, const Daemons& daemons, ControlLoop& loop);

  /// update-containers, list-updates or cancel-updates. Returns the rows of the updates concerned.
  Result<json> serve(const MoveAction& action, const trust::Principal& user);

 private:
  using Update = std::shared_ptr<RollingUpdate>;

  Result<std::string> add(const MoveAction& action, const trust::Principal& user);
  void reconcile();
  asio::awaitable<Result<void>> take_step(Update update, UpdateStep step);
  asio::awaitable<Result<json>> ask_its_host(Update update, UpdateStep step);

  Herd& herd_;
  const Daemons& daemons_;
  ControlLoop& loop_;
  ControlLoop::Controller& controller_;
  std::list<Update> updates_;  // The oldest first.
};

}  // namespace dockherd::agent
