#include "agent/controllers/jobs/job_calendar.hpp"

#include <fmt/chrono.h>
#include <utility>

#include "agent/controllers/workloads/editing.hpp"
#include "agent/controllers/workloads/shared_time.hpp"
#include "base/hex.hpp"
#include "placement/schedule.hpp"

namespace dockherd::agent {

namespace {

constexpr std::int64_t told_within_seconds = 86'400;
constexpr std::chrono::seconds tells_again_after{10};
constexpr std::chrono::milliseconds calendar_interval{250};

/// The last time that is due; 0: none.
std::int64_t time_due(const Job& job, std::int64_t now) {
  const auto schedule = placement::Schedule::of(job.schedule);
  return !schedule || job.progress.is_cancelled ? 0 : schedule->due(job.fired, now);
}

/// The time goes into the schedule's record first, so that only one side of a split fires.
asio::awaitable<Result<void>> note_time(Herd& herd, Store& store, const Job& job, std::int64_t due,
                                        bool skips) {
  const RecordEdit edit =
      editing(job, [due, skips, id = hex_of(herd.random()).substr(0, 12)](Job& now) {
        if (now.fired >= due || !now.firing.empty()) return Result<void>();
        now.fired = due;
        now.firing = skips ? "" : id;
        now.progress.why =
            skips ? "its last run was skipped, because the previous job was still running" : "";
        return Result<void>();
      });
  return store.try_change(jobs_prefix + job.name, edit, true);
}

asio::awaitable<Result<void>> fire(Store& store, JobBook::Entry schedule) {
  Job job = *schedule.job;
  job.name = full_name(fmt::format("{}-{:%Y%m%d-%H%M}", job.short_name(),
                                   fmt::gmtime(static_cast<std::time_t>(job.fired))),
                       job.owner);
  job.part_of = std::exchange(job.id, std::exchange(job.firing, ""));
  job.created = job.progress.moved = job.fired;
  job.schedule.clear();
  const RecordEdit make = [&job](json& body) {
    if (body.is_null()) body = job;
    return Result<void>();
  };
  if (auto done = co_await store.change(jobs_prefix + job.name, make, schedule.record->hosts);
      !done)
    co_return done.error();
  const RecordEdit made = editing(*schedule.job, [&job](Job& now) {
    if (now.firing == job.id) now.firing.clear();
    return Result<void>();
  });
  co_return co_await store.change(schedule.record->key, made);
}

asio::awaitable<Result<void>> tell_end(Store& store, Webhook& webhook,
                                       std::shared_ptr<const Job> job) {
  json details = job->summary();
  details.update({{"id", job->id},
                  {"name", job->name},
                  {"owner", job->owner},
                  {"failures", job->progress.failures}});
  const std::string text =
      fmt::format("job {} {}: {} of {} done, {} failed", job->name, job->state(),
                  amount_at(details, {"done"}), job->tasks, job->progress.failed.size());
  if (auto done = co_await webhook.send("job-" + job->state(), text, details); !done)
    co_return done.error();
  const RecordEdit edit = editing(*job, [&job](Job& now) {
    now.progress.is_told = now.progress.ended == job->progress.ended;
    return Result<void>();
  });
  co_return co_await store.change(jobs_prefix + job->name, edit);
}

/// Unless it has been run again meanwhile.
asio::awaitable<Result<void>> delete_old(Herd& herd, Store& store, std::shared_ptr<const Job> job,
                                         bool by_its_age) {
  if (by_its_age) {
    const SharedTime time = co_await ask_time(herd, store, jobs_prefix + job->name);
    if (std::chrono::seconds(time.earliest - job->progress.ended) <= jobs_stay)
      co_return Error(errc::declined, "it has not expired according to the other hosts' clocks");
  }
  const RecordEdit edit =
      editing(*job, [ended = job->progress.ended, time = wall_seconds(herd)](Job& now) {
        if (now.progress.ended == ended) now.deleted = time;
        return Result<void>();
      });
  co_return co_await store.try_change(jobs_prefix + job->name, edit, true);
}

}  // namespace

JobCalendar::JobCalendar(Herd& herd, Store& store, Leader& leader, ControlLoop& loop,
                         Webhook& webhook, JobBook& book)
    : herd_(herd), store_(store), leader_(leader), loop_(loop), webhook_(webhook), book_(book) {
  leader.watch_records("schedules", [this] { reconcile(); });
}

void JobCalendar::reconcile() {
  const TimePoint began = herd_.clock.now();
  if (began < next_ || began - herd_.started < records_known_after || !leader_.is_here()) return;
  next_ = began + calendar_interval;
  const auto& jobs = book_.read();
  const std::int64_t now = wall_seconds(herd_);
  std::map<std::string, std::size_t> ended, open;  // Firings, by their schedule's id.
  // Backwards: the newest firings come first.
  for (auto each = jobs.rbegin(); each != jobs.rend(); ++each) {
    const auto& [record, job] = each->second;
    const std::int64_t end = job->progress.ended;
    if (job->deleted != 0 || !job->schedule.empty()) continue;
    if (end == 0) ++open[job->part_of];
    if (end == 0 || !record->is_sure) continue;
    if (job->fired != 0 && ++ended[job->part_of] > firings_kept) {
      loop_.begin(record->key, delete_old(herd_, store_, job, false));
    } else if (std::chrono::seconds(now - end) > jobs_stay) {
      loop_.begin(record->key, delete_old(herd_, store_, job, true), tells_again_after);
    } else if (!job->progress.is_told && webhook_.is_set() && now - end < told_within_seconds) {
      loop_.begin("webhook", tell_end(store_, webhook_, job), tells_again_after);
    }
  }
  for (const auto& [name, entry] : jobs) {
    const Job& job = *entry.job;
    if (job.schedule.empty() || job.deleted != 0 || !leader_.is_sure_of(*entry.record)) continue;
    if (!job.firing.empty()) {
      loop_.begin(entry.record->key, fire(store_, entry));
    } else if (const std::int64_t due = time_due(job, now); due != 0) {
      loop_.begin(entry.record->key, note_time(herd_, store_, job, due, open[job.id] > 0));
    }
  }
}

}  // namespace dockherd::agent
