// Port: what the Docker Engine API needs of the herd's services, which it shows as Swarm mode's.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <set>
#include <string>
#include <vector>

#include "engine_api/herd/docker_routes.hpp"
#include "engine_api/herd/herd_port.hpp"

namespace dockherd::engine_api {

/// A call below /swarm, /nodes, /services, /tasks, /secrets or /configs.
struct SwarmRequest {
  std::string method;
  std::string path;  ///< Without the API version: "/services/web/update".
  Query query = {};
  json body = {};
  trust::Principal caller = {};
  std::string registry_auth = {};  ///< The header X-Registry-Auth.
};

struct SwarmAnswer {
  int status = 200;
  json body = {};  ///< Null: the answer has none.
};

/// Where the log of a task is.
struct TaskLog {
  std::string host, container;
  std::string details;  ///< The ids of node, service and task, as clients expect them in each line.
  bool has_terminal = false;
  bool runs = false;
};

/// A part of a log that was kept after its container's removal.
struct KeptLines {
  std::string frames;     ///< As a daemon sends them with timestamps=1, one for each line.
  std::int64_t next = 0;  ///< Where the following part begins; 0: there is none.
};

class SwarmPort {
 public:
  virtual ~SwarmPort() = default;

  /// Whether `docker swarm init` has been run at the herd.
  virtual bool is_active() const = 0;
  /// Returns when an agent that has just started can tell that.
  virtual asio::awaitable<void> wait_until_known() = 0;
  /// The member "Swarm" of GET /info, while it is active.
  virtual json info() = 0;

  /// Checks the caller's rights, too.
  virtual asio::awaitable<Result<SwarmAnswer>> call(SwarmRequest request) = 0;
  /// For "/services/NAME/logs" and "/tasks/ID/logs".
  virtual Result<std::vector<TaskLog>> logs_for(const SwarmRequest& request) = 0;
  /// The same for containers that have been removed, the oldest first.
  virtual asio::awaitable<std::vector<TaskLog>> kept_logs_for(SwarmRequest request) = 0;
  /// The lines that `query` selects, as for a container's log. `from` is 0 for the first part.
  virtual asio::awaitable<Result<KeptLines>> read_kept_log(TaskLog log, Query query,
                                                           std::int64_t from) = 0;

  /// Whether what containers of different hosts say to each other is encrypted.
  virtual bool encrypts_networks() const = 0;
  /// The names of the networks that services need, although no container may be in them now.
  virtual std::set<std::string> networks_in_use() = 0;
  /// To be called before a network is removed. Fails when a service needs it, and waits for the
  /// tasks in it that are being stopped.
  virtual asio::awaitable<Result<void>> release_network(std::string name) = 0;
};

}  // namespace dockherd::engine_api
