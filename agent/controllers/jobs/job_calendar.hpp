// The leader's timed work: it fires schedules, reports ended jobs to the webhook, and deletes old
// jobs.
#pragma once

#include <chrono>

#include "agent/controllers/jobs/job_book.hpp"
#include "agent/controllers/leader.hpp"
#include "agent/controllers/workloads/webhook.hpp"

namespace dockherd::agent {

/// A job is deleted so long after its end, with its logs and results.
inline constexpr std::chrono::days jobs_stay{30};
/// So many of a schedule's jobs stay after their end.
inline constexpr std::size_t firings_kept = 20;

class JobCalendar {
 public:
  JobCalendar(Herd& herd, Store& store, Leader& leader, ControlLoop& loop, Webhook& webhook,
              JobBook& book);

 private:
  void reconcile();

  Herd& herd_;
  Store& store_;
  Leader& leader_;
  ControlLoop& loop_;
  Webhook& webhook_;
  JobBook& book_;
  TimePoint next_{};
};

}  // namespace dockherd::agent
