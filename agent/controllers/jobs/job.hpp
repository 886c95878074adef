// A job's record: what is to run, and how far it has come. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "agent/controllers/jobs/task_set.hpp"
#include "agent/controllers/workloads/workload.hpp"

namespace dockherd::agent {

/// So many run at once at most: each is in the record.
inline constexpr std::int64_t most_parallel = 2'000;

/// One run of a task, in one container.
struct Attempt {
  std::int64_t task = 0;
  std::int64_t serial = 0;  ///< Counts all attempts of the job.
  std::string host;
  std::int64_t failures = 0, losses = 0;  ///< Earlier failures of this task.

  std::int64_t number() const { return failures + losses + 1; }
  bool operator==(const Attempt&) const = default;
};
DOCKHERD_JSON_STRUCT(Attempt, task, serial, host, failures, losses)

enum class TaskEnd {
  failed,
  done,
  hopeless,  ///< Failed, and a retry would not help.
  lost,      ///< Interrupted from outside; costs no retry.
  returned,  ///< The host has not run it, or has stopped it on request.
};
NLOHMANN_JSON_SERIALIZE_ENUM(TaskEnd, {{TaskEnd::failed, "failed"},
                                       {TaskEnd::done, "done"},
                                       {TaskEnd::hopeless, "hopeless"},
                                       {TaskEnd::lost, "lost"},
                                       {TaskEnd::returned, "returned"}})

struct Outcome {
  TaskEnd end = TaskEnd::failed;
  std::string reason = {};
  std::int64_t code = -1;  ///< The exit code, if there is one.
  std::string lines = {};  ///< The last log lines of a failed attempt.
  Attempt attempt = {};
  bool is_of_all_tasks = false;  ///< Those that wait would end the same way, and fail with it.

  bool operator==(const Outcome&) const = default;
};
DOCKHERD_JSON_STRUCT(Outcome, end, reason, code, lines, attempt, is_of_all_tasks)

/// A task that is in none of these members is done.
struct JobProgress {
  TaskSet waiting, failed;
  std::vector<Attempt> running, again;
  std::vector<Outcome> failures;  ///< The latest of `failed`.
  std::int64_t serial = 0;
  std::int64_t repeats = 0;  ///< Attempts beyond the tasks' first.
  std::int64_t moved = 0;    ///< When the job was submitted, or a task last started.
  std::int64_t ended = 0;
  bool is_cancelled = false;
  bool is_released = false;  ///< The jobs that it waits for are done.
  bool is_told = false;      ///< The webhook was told of its end.
  std::string why;           ///< Why its next task waits.

  std::int64_t left() const { return waiting.size() + std::ssize(again); }
  /// left() must be above 0.
  void begin_next(const std::string& host, std::int64_t now);
  /// Does nothing unless that attempt runs.
  void finish(const Outcome& outcome, std::int64_t retries);
  /// Reopens an ended job: failed and cancelled tasks wait again, and so do those in `more`.
  void resume(const TaskSet& more, std::int64_t now);
  bool operator==(const JobProgress&) const = default;
};
DOCKHERD_JSON_STRUCT(JobProgress, waiting, failed, running, again, failures, serial, repeats, moved,
                     ended, is_cancelled, is_released, is_told, why)

struct Job : Workload {
  std::string request;    ///< A hash, by which a repeat is known.
  json container;         ///< Docker's create body.
  std::size_t bytes = 0;  ///< Of this record when it was submitted.
  std::string array;      ///< As it was given; empty: one run, which is task 1.
  std::int64_t tasks = 1, parallel = most_parallel, retries = 0, priority = 0;
  std::int64_t time = 0;           ///< Seconds for an attempt; 0: no limit.
  std::vector<std::string> after;  ///< Full names of jobs.
  std::string results;             ///< A folder of the container.
  bool holds_lost = false;         ///< Tasks of a lost host wait for it.
  std::string cluster, cluster_id;
  std::string part_of;  ///< The id of the schedule or cluster that created it.
  /// A job with a schedule does not run itself. It creates a copy of itself at each scheduled time.
  std::string schedule;
  std::int64_t fired = 0;  ///< The last scheduled time, or when the schedule started.
  std::string firing;      ///< The id of the job for that time, until it is created.
  JobProgress progress;

  TaskSet all_tasks() const { return TaskSet::of(array.empty() ? "1" : array).value_or(TaskSet()); }
  /// waiting, running, done, failed, cancelled, scheduled or deleting.
  std::string state() const;
  /// The counts of a row in a list.
  json summary() const;
};
DOCKHERD_JSON_STRUCT(Job, id, name, owner, created, deleted, used, request, container, bytes, array,
                     tasks, parallel, retries, priority, time, after, results, holds_lost, cluster,
                     cluster_id, part_of, schedule, fired, firing, progress)

}  // namespace dockherd::agent
