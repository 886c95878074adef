#include "agent/controllers/services/short_runs.hpp"

#include <algorithm>

#include "placement/schedule.hpp"

namespace dockherd::agent {

namespace {

/// The wall clock may be set meanwhile.
constexpr std::chrono::seconds max_schedule_sleep{30}, release_outcome_poll_interval{1};
constexpr std::chrono::minutes one_off_grace_period{10};

}  // namespace

bool has_not_begun(const ServiceTask& task, const SeenTask& seen) {
  return task.is_active() &&
         (task.host.empty() || seen.is("rejected") || seen.is("preparing") || seen.is("ready"));
}

bool begins_scheduled_run(TaskSlots& slots) {
  using std::chrono::milliseconds;
  ScheduledRuns& runs = slots.service.runs;
  const auto schedule = placement::Schedule::of(slots.settings.schedule);
  if (!schedule) return false;
  const std::int64_t now = slots.facts.now / 1'000;
  if (const std::int64_t due = schedule->due(runs.last_due, now); due != 0) {
    const bool is_busy =
        std::ranges::any_of(slots.service.tasks, [&slots](const ServiceTask& task) {
          return task.is_active() && !has_not_begun(task, slots.facts.seen(task));
        });
    runs = {due, !is_busy && slots.settings.replicas > 0, is_busy};
  }
  slots.plan_again(std::min<Duration>(
      milliseconds(schedule->next_after(now) * 1'000 - slots.facts.now), max_schedule_sleep));
  if (runs.is_pending && slots.facts.is_deploying) {
    slots.plan_again(release_outcome_poll_interval);
    return false;
  }
  return std::exchange(runs.is_pending, false);
}

std::int64_t next_scheduled_run(const Service& service, std::int64_t now) {
  const auto schedule = placement::Schedule::of(service.spec.settings.schedule);
  return schedule && service.spec.settings.replicas > 0 ? schedule->next_after(now) : 0;
}

bool is_abandoned_one_off(TaskSlots& slots) {
  slots.plan_again(one_off_grace_period);
  if (std::chrono::milliseconds(slots.facts.now - slots.service.created) < one_off_grace_period)
    return false;
  // A host that is silent may still be running it.
  const auto may_be_needed = [&slots](const ServiceTask& task) {
    const SeenTask seen = slots.facts.seen(task);
    if (!task.is_wanted() || task.host.empty()) return false;
    if (seen.report == nullptr) return task.outcome.empty();
    return seen.age < one_off_grace_period ||
           (task.outcome.empty() && !seen.is("ready") && !seen.is("rejected"));
  };
  return std::ranges::none_of(slots.service.tasks, may_be_needed);
}

}  // namespace dockherd::agent
