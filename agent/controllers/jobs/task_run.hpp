// Runs one attempt on this host. Each step starts from what the daemon has, so a new agent
// continues where the previous one died.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "agent/controllers/jobs/task_container.hpp"
#include "agent/controllers/jobs/task_creator.hpp"
#include "agent/runtime/helper_containers.hpp"
#include "agent/runtime/own_containers.hpp"

namespace dockherd::agent {

class TaskRun {
 public:
  /// `waits_for_registry`: when the registry does not answer, the task is returned and does not
  /// fail.
  TaskRun(Herd& herd, const TaskCreator& creator, const OwnContainers& own_containers,
          const HelperContainers& helpers, std::shared_ptr<const Job> job, Attempt attempt,
          bool waits_for_registry);

  /// Returns when it has ended and its files are kept, or when it is dropped.
  asio::awaitable<void> run();
  /// Waits until it is dropped, and removes the container.
  asio::awaitable<void> clean_up();

  void note(const docker_client::DockerEvent& event);
  void note_daemon_restart();
  void cancel();
  /// Call this when the record no longer has the attempt.
  void drop();

  const Job& job() const { return *job_; }
  const Attempt& attempt() const { return attempt_; }
  const std::optional<Outcome>& outcome() const { return outcome_; }
  bool lacks_image() const { return lacks_image_; }
  bool is_dropped() const { return is_dropped_; }
  /// Empty until the container is known.
  const std::string& container() const { return id_; }

 private:
  using Step = Result<std::optional<Outcome>>;  // Nothing: go on. An error: go on after a pause.

  asio::awaitable<Step> step();
  asio::awaitable<Step> create();
  asio::awaitable<Step> start();
  asio::awaitable<Step> watch(json state);
  asio::awaitable<Outcome> with_files_kept(Outcome outcome);
  Step refused(const Error& error);
  Step without_image(const Error& error);
  asio::awaitable<std::optional<Outcome>> without_network();

  Herd& herd_;
  const TaskCreator& creator_;
  const OwnContainers& own_containers_;
  const HelperContainers& helpers_;
  const HostDaemon own_;
  const std::shared_ptr<const Job> job_;
  const Attempt attempt_;
  const std::string name_;
  Wakeup news_;
  const bool waits_for_registry_;
  std::string id_;  // Once the container is known.
  TaskExit exit_;
  TimePoint daemon_settles_{};  // Until then a restarted daemon may kill what the old one ran.
  std::optional<Outcome> outcome_;
  int refusals_ = 0;
  bool may_have_run_ = false, is_dropped_ = false, lacks_image_ = false;
};

}  // namespace dockherd::agent
