// Asks this host's daemon what its containers use, when somebody wants to know.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/task_group.hpp"
#include "docker_client/docker.hpp"
#include "docker_client/slots.hpp"
#include "engine_api/herd/herd_port.hpp"
#include "herd_api/container_metrics.hpp"

namespace dockherd::herd_api {

/// Reads all containers in one round at a time, a few containers at once. Callers during a
/// round, or within a second of its start, share it, so several scrapers cost as much as one. A
/// slow daemon may finish its round: the callers get the figures that have come by their deadline,
/// and the last known ones of the other containers. Lifecycle: `tasks` closes before it ends.
class ContainerReader {
 public:
  ContainerReader(engine_api::HerdPort& herd, docker_client::Docker& daemon, Clock& clock,
                  TaskGroup& tasks);

  /// Reads all running containers. Returns by the deadline.
  asio::awaitable<ContainerReadings> read(TimePoint deadline);

 private:
  struct Round;
  using Summaries = std::vector<docker_client::ContainerSummary>;
  /// What the daemon said last of one container.
  struct Known {
    TimePoint said;
    std::optional<ContainerReading> reading;  ///< Nothing: it had ended.
  };

  asio::awaitable<Summaries> running(TimePoint deadline);
  void forget_others(const Summaries& running);
  void begin_round(const Summaries& running, docker_client::Slots::Slot turn);
  asio::awaitable<void> go_round(std::shared_ptr<Round> round);
  asio::awaitable<void> look_at(std::shared_ptr<Round> round, std::size_t index);
  ContainerReadings known_of(Summaries running) const;

  engine_api::HerdPort& herd_;
  docker_client::Docker& daemon_;
  Clock& clock_;
  TaskGroup& tasks_;
  docker_client::Slots turn_;  // Held by the round that is under way.
  std::map<std::string, Known> known_;
  TimePoint round_begun_{};
  std::optional<TimePoint> round_ended_;
};

}  // namespace dockherd::herd_api
