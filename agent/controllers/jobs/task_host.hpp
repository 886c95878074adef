// This host's side of the rounds: runs the attempts that it is given, and removes those that are
// over.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "agent/controllers/jobs/task_round.hpp"
#include "agent/controllers/jobs/task_run.hpp"
#include "agent/controllers/leader.hpp"
#include "agent/controllers/workloads/workload_containers.hpp"

namespace dockherd::agent {

class TaskHost {
 public:
  TaskHost(Herd& herd, const Store& store, const TaskCreator& creator,
           const OwnContainers& own_containers, const HelperContainers& helpers,
           const WorkloadContainers& containers, const Reservations& reservations, Leader& leader,
           ControlLoop& loop);

  /// `leader`: who is told of outcomes.
  Result<json> round(const JobOrders& orders, const std::string& leader);
  asio::awaitable<Result<void>> clear(Workload job);

 private:
  struct KnownJob {
    std::shared_ptr<const Job> job;
    std::int64_t serial = 0;  // So that a delayed order starts no attempt twice.
    std::string refusal;
    TimePoint refuses_until{};
    // It refuses tasks of the job for a while after returning one.
    Backoff backoff{std::chrono::seconds(2), std::chrono::minutes(2)};
    std::optional<TimePoint> lacks_image_since;
  };

  /// Drops the attempts that records do not have any more.
  void follow_records();
  /// Containers that a previous agent or a client has left behind.
  std::vector<std::string> left_over() const;
  asio::awaitable<Result<void>> remove_all(std::vector<std::string> names);
  KnownJob* known(const std::string& id, const std::string& name);
  void obey(KnownJob& job, const JobOrder& order);
  asio::awaitable<void> carry_out(std::string name, std::shared_ptr<TaskRun> run);
  std::string refusal_of(const KnownJob& known) const;
  Resources room() const;
  bool is_left_over(const WorkloadContainer& container) const;

  Herd& herd_;
  const Store& store_;
  const TaskCreator& creator_;
  const OwnContainers& own_containers_;
  const HelperContainers& helpers_;
  const WorkloadContainers& containers_;
  const Reservations& reservations_;
  std::map<std::string, KnownJob> jobs_;                  // By id.
  std::map<std::string, std::shared_ptr<TaskRun>> runs_;  // By the container's name.
  std::string leader_;
};

}  // namespace dockherd::agent
