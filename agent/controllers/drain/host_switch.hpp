// Keeps a host that is drained or switched off cordoned over restarts, and its managed containers
// stopped where that was asked for. The state is in the local store.
#pragma once

#include <set>

#include "agent/runtime/own_containers.hpp"
#include "agent/state/host_daemon.hpp"
#include "agent/store/local_store.hpp"

namespace dockherd::agent {

/// Lifecycle: its work runs in herd.tasks.
class HostSwitch {
 public:
  HostSwitch(Herd& herd, LocalStore& local, const OwnContainers& own_containers);

  /// Reads the state, and cordons the host if it is off.
  void start();
  /// Both return when the new state is stored, or after half of the task timeout. The work then
  /// continues in the background.
  asio::awaitable<void> switch_off(bool stops_containers);
  /// Starts the managed containers that were stopped.
  asio::awaitable<void> switch_on();
  bool is_off() const { return wanted_ >= Position::off; }
  /// Whether the managed containers are to stay stopped.
  bool keeps_stopped() const { return wanted_ == Position::stopped; }

 private:
  enum class Position { unread, on, off, stopped };

  asio::awaitable<void> read();
  asio::awaitable<void> turn_to(Position position);
  asio::awaitable<void> keep();
  asio::awaitable<void> keep_off();
  asio::awaitable<Result<void>> save();
  asio::awaitable<Result<void>> remove_marks(std::string but);
  /// Returns the ids for which the daemon did not answer.
  asio::awaitable<std::set<std::string>> act_on_all(std::vector<std::string> ids,
                                                    ContainerOperation operation);

  Herd& herd_;
  const OwnContainers& own_containers_;
  LocalStore& local_;
  Position wanted_ = Position::unread, saved_ = Position::unread;
  bool is_kept_ = true;            // read() or keep() runs.
  std::set<std::string> stopped_;  // Ids.
  std::set<std::string> marks_;    // Names of volumes.
};

}  // namespace dockherd::agent
