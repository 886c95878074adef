#include "agent/controllers/jobs/job.hpp"

#include <utility>

namespace dockherd::agent {

namespace {

constexpr std::size_t failures_kept = 20;
/// A task is retried only so often after losing its host, because it may be what crashes the hosts.
constexpr std::int64_t most_losses = 10;

}  // namespace

void JobProgress::begin_next(const std::string& host, std::int64_t now) {
  Attempt& next = running.emplace_back();
  if (again.empty()) {
    next.task = waiting.take_lowest();
  } else {
    next = again.front();
    again.erase(again.begin());
  }
  next.serial = ++serial;
  next.host = host;
  moved = now;
}

void JobProgress::finish(const Outcome& outcome, std::int64_t retries) {
  if (std::erase(running, outcome.attempt) == 0 || outcome.end == TaskEnd::done) return;
  Attempt next = outcome.attempt;
  next.failures += outcome.end == TaskEnd::failed;
  next.losses += outcome.end == TaskEnd::lost;
  if (outcome.end != TaskEnd::hopeless && next.failures <= retries && next.losses < most_losses) {
    repeats += outcome.end != TaskEnd::returned;
    again.push_back(next);
    return;
  }
  failed.add(next.task, next.task);
  if (outcome.is_of_all_tasks) {
    failed.add(std::exchange(waiting, {}));
    for (const Attempt& each : std::exchange(again, {})) failed.add(each.task, each.task);
  }
  failures.push_back(outcome);
  if (failures.size() > failures_kept) failures.erase(failures.begin());
}

void JobProgress::resume(const TaskSet& more, std::int64_t now) {
  waiting.add(more);
  waiting.add(std::exchange(failed, {}));
  for (const Attempt& each : std::exchange(again, {})) waiting.add(each.task, each.task);
  failures.clear();
  is_cancelled = is_told = false;
  ended = 0;
  moved = now;
}

std::string Job::state() const {
  if (deleted != 0) return "deleting";
  if (!schedule.empty()) return progress.is_cancelled ? "cancelled" : "scheduled";
  if (progress.ended == 0) return progress.running.empty() ? "waiting" : "running";
  if (progress.left() > 0) return "cancelled";
  return progress.failed.empty() ? "done" : "failed";
}

json Job::summary() const {
  const std::int64_t running = std::ssize(progress.running), failed = progress.failed.size();
  return {{"state", state()},
          {"tasks", tasks},
          {"done", tasks - running - failed - progress.left()},
          {"running", running},
          {"failed", failed},
          {"waiting", progress.left()},
          {"repeats", progress.repeats},
          {"ended", progress.ended}};
}

}  // namespace dockherd::agent
