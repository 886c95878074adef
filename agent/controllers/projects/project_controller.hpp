// Applies releases: writes their services, watches them, and takes them all back if one fails.
#pragma once

#include "agent/controllers/leader.hpp"
#include "agent/controllers/projects/project_book.hpp"
#include "agent/controllers/projects/release_port.hpp"
#include "agent/controllers/projects/release_verdict.hpp"
#include "agent/state/host_daemon.hpp"

namespace dockherd::agent {

/// All progress is in the records, so any agent can take over. Only the timeouts begin again then.
class ProjectController {
 public:
  ProjectController(Herd& herd, Store& store, Leader& leader, ControlLoop& loop,
                    const Daemons& daemons, ProjectBook& book, TaskTable& tasks,
                    ReleasePort& writer);

 private:
  /// One step of a release.
  struct Rollout {
    Project project;
    Result<ReleaseContents> contents = Error();
    model::FailureTimer timer;
    std::optional<TimePoint> failing_since;  // Its writes.

    const StoredRelease& release() const { return project.releases.back(); }
  };

  std::optional<Duration> reconcile();
  void tend(const Record& record, std::shared_ptr<Rollout>& rollout);
  asio::awaitable<Result<void>> write(std::shared_ptr<Rollout> rollout);
  asio::awaitable<Result<void>> finish(std::shared_ptr<Rollout> rollout, ReleaseVerdict verdict);
  asio::awaitable<Result<void>> retry_or_fail(Rollout& rollout, Error error);
  asio::awaitable<Result<void>> fail(const Rollout& rollout, ReleaseVerdict verdict);
  asio::awaitable<Result<void>> confirm_running(const Project& project);

  Herd& herd_;
  Store& store_;
  Leader& leader_;
  ControlLoop& loop_;
  const Daemons& daemons_;
  ProjectBook& book_;
  TaskTable& tasks_;
  ReleasePort& writer_;
  std::map<std::string, std::shared_ptr<Rollout>> rollouts_;  // By the project's key.
};

}  // namespace dockherd::agent
