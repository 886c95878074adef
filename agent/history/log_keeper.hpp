// Saves the logs of this host's tasks before their containers are removed.
#pragma once

#include "agent/controllers/control_loop.hpp"
#include "agent/controllers/services/service_book.hpp"
#include "agent/history/history_database.hpp"
#include "agent/history/log_tail.hpp"
#include "agent/state/host_daemon.hpp"
#include "docker_client/slots.hpp"
#include "model/history.hpp"

namespace dockherd::agent {

/// From a container's labels, without host and times. Nothing if it is not a task. Pure.
std::optional<model::KeptLog> describe_task(const docker_client::ContainerSummary& container);

class LogKeeper {
 public:
  /// Does nothing without a `history`.
  LogKeeper(Herd& herd, const Daemons& daemons, const ServiceBook& services, ControlLoop& loop,
            HistoryDatabase* history);

 private:
  asio::awaitable<void> keep(std::string container);
  asio::awaitable<void> save_new_lines(model::KeptLog log);
  asio::awaitable<std::deque<LogPiece>> read_end(std::string target, model::KeptLog& log);
  asio::awaitable<void> download(std::string target, LogTail& tail);
  asio::awaitable<void> trim();

  Herd& herd_;
  const Daemons& daemons_;
  const ServiceBook& services_;
  HistoryDatabase* history_;
  std::map<std::string, model::KeptLog> tasks_;  // By container.
  docker_client::Slots readers_;                 // Each needs some megabytes.
};

}  // namespace dockherd::agent
