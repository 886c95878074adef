// Limits the logs of new tasks, where neither the service nor the daemon's configuration does.
#pragma once

#include "agent/runtime/helper_containers.hpp"
#include "base/shared_end.hpp"

namespace dockherd::agent {

/// What a daemon gives a container that asks for nothing.
struct LogDefaults {
  std::string driver;
  bool has_size_limit = false;
  bool has_file_count = false;
};

/// Only Docker's json-file driver lets a log grow without end. Pure.
void add_log_rotation(json& body, const LogDefaults& defaults);

class LogRotation {
 public:
  LogRotation(Herd& herd, const Daemons& daemons, const HelperContainers& helpers);

  /// `image` is one that this host has. Nothing if the daemon does not say.
  asio::awaitable<std::optional<LogDefaults>> defaults(std::string image);

 private:
  asio::awaitable<Result<LogDefaults>> ask_daemon(std::string image);

  Herd& herd_;
  const Daemons& daemons_;
  const HelperContainers& helpers_;
  std::optional<LogDefaults> known_;  // They change only when the daemon restarts.
  std::shared_ptr<SharedEnd> asking_;
};

}  // namespace dockherd::agent
