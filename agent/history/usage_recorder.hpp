// Measures this host and its tasks every `historyInterval`, and adds that to the history.
#pragma once

#include "agent/controllers/services/service_book.hpp"
#include "agent/controllers/services/task_table.hpp"
#include "agent/history/history_database.hpp"
#include "agent/history/usage_series.hpp"
#include "agent/ingress/ingress_service.hpp"
#include "agent/problems/machine_watcher.hpp"
#include "base/turns.hpp"

namespace dockherd::agent {

class UsageRecorder {
 public:
  /// Does nothing without a `history`.
  UsageRecorder(Herd& herd, docker_client::Docker& docker, const ServiceBook& services,
                const TaskTable& tasks, IngressService& ingress, const MachineWatcher& machine,
                ControlLoop& loop, HistoryDatabase* history);

 private:
  /// All counters at one moment.
  struct Reading {
    TimePoint time;
    std::int64_t wall_time = 0;
    std::optional<MachineLoad> load;
    std::map<std::string, UsageSubject> subjects;  ///< Of this host's tasks, by container.
    std::map<std::string, ContainerLoad> containers;
    RouteCounts routes;
  };

  asio::awaitable<Result<void>> record();
  asio::awaitable<std::shared_ptr<Reading>> measure();
  asio::awaitable<void> measure_container(std::shared_ptr<Reading> reading, std::string id);
  void find_tasks(Reading& reading);
  void add_containers(const Reading& now, std::int64_t ms, UsageSamples& samples) const;
  void add_requests(const Reading& now, UsageSamples& samples) const;

  Herd& herd_;
  docker_client::Docker& docker_;
  const ServiceBook& services_;
  const TaskTable& tasks_;
  IngressService& ingress_;
  const MachineWatcher& machine_;
  HistoryDatabase* history_;
  Turns turns_;
  std::shared_ptr<const Reading> last_;
  std::set<std::string> started_;  // The containers that have started since `last_`.
  /// A route keeps its service while that has no container, as its errors count then.
  std::map<std::string, UsageSubject> route_subjects_;
  TimePoint next_trim_{};
};

}  // namespace dockherd::agent
