// This host's side of the rounds: runs the attempts that it is given, and removes those that are
// over.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "agent/controllers/jobs/task_round.hpp"
#include "agent/controllers/jobs/task_run.hpp"

namespace dockherd::agent {

/// One thread only.
class TaskHost {
 public:
  explicit TaskHost(const WorkParts& parts) : parts_(parts), herd_(parts.herd) {}

  /// `keeper`: who is told of outcomes.
  Result<json> round(const JobOrders& orders, const std::string& keeper);
  void note(const docker_client::DockerEvent& event);
  /// Drops the attempts that cards do not have any more.
  void follow_cards();
  /// Removes containers that an agent before this one, or a client, has left.
  asio::awaitable<void> sweep();
  asio::awaitable<Result<void>> clear(Work job);

 private:
  struct KnownJob {
    std::shared_ptr<const Job> job;
    std::int64_t serial = 0;  // An order that is late begins nothing again.
    std::string refusal;
    TimePoint refuses_until{};
    Duration pause{};
    std::optional<TimePoint> lacks_image_since;
  };

  KnownJob* known(const std::string& id, const std::string& name);
  void obey(KnownJob& job, const JobOrder& order);
  asio::awaitable<void> carry_out(std::string name, std::shared_ptr<TaskRun> run);
  std::string refusal_of(const KnownJob& known) const;
  TaskRoom room() const;
  bool is_left_over(const WorkContainer& container) const;

  const WorkParts& parts_;
  Herd& herd_;
  std::map<std::string, KnownJob> jobs_;                  // By id.
  std::map<std::string, std::shared_ptr<TaskRun>> runs_;  // By the container's name.
  std::string keeper_;
};

}  // namespace dockherd::agent
