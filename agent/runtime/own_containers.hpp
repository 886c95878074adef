// This host's containers, as controllers list them and act on them.
#pragma once

#include "agent/runtime/action_executor.hpp"
#include "agent/state/host_daemon.hpp"

namespace dockherd::agent {

struct OwnContainer {
  std::string id;
  std::string owner;
  bool runs = false;
  /// Not a pinned container, a global service's task, a part of the agent, or a move's own
  /// container.
  bool is_managed = false;
  bool is_task = false;  ///< Of a job.
};

/// Pure.
OwnContainer own_container(const docker_client::ContainerSummary& summary, std::string_view name);

/// A container's own grace time may be endless.
inline constexpr std::chrono::seconds longest_forced_grace{120};

class OwnContainers {
 public:
  OwnContainers(Herd& herd, const Daemons& daemons, ActionExecutor& executor)
      : herd_(herd), daemons_(daemons), executor_(executor) {}

  HostDaemon daemon() const { return daemons_.own(); }
  asio::awaitable<Result<std::vector<OwnContainer>>> list() const;
  /// As the action does it, so a start claims the container's fixed addresses. Fails with
  /// errc::daemon_lost if the daemon cannot be reached or breaks the connection, and with
  /// errc::timeout if it does not answer in time.
  asio::awaitable<Result<void>> act_on(std::string id, ContainerOperation operation) const;

 private:
  Herd& herd_;
  const Daemons& daemons_;
  ActionExecutor& executor_;
};

}  // namespace dockherd::agent
