#include "agent/controllers/jobs/job_fields.hpp"

#include "agent/controllers/jobs/task_log.hpp"
#include "base/quantity.hpp"
#include "placement/schedule.hpp"

namespace dockherd::agent {

namespace {

/// Limited, because all ranges are in the record, which is written for every task.
constexpr std::size_t most_ranges = 5'000;

}  // namespace

Job read_job(Fields& fields, json container) {
  Job job;
  job.container = std::move(container);
  job.array = fields.text("array");
  job.progress.waiting = job.all_tasks();
  job.tasks = job.progress.waiting.size();
  fields.expect(job.tasks > 0, "array",
                "up to 100000 numbers below 10000000, such as 1-1000 or 3,7,20-30 or 0-100:5");
  fields.expect(job.progress.waiting.ranges() <= most_ranges, "array",
                "up to 5000 ranges or single numbers; let the program multiply {n} instead");
  job.parallel = fields.number("parallel", 1, most_parallel, most_parallel);
  job.retries = fields.number("retries", 0, 100, 0);
  job.priority = fields.number("priority", -1'000, 1'000, 0);
  job.time = fields.seconds("time");
  job.results = fields.folder("results");
  job.holds_lost = fields.text("lost") == "hold";
  fields.expect(!fields.has("lost") || job.holds_lost || fields.text("lost") == "again", "lost",
                "again or hold");
  if (fields.has("log_size")) {
    const std::string size = fields.text("log_size");
    fields.expect(size == "all" || bytes_of(size) >= 64 << 10, "log_size",
                  "a size of at least 64k, such as 100m, or all");
    job.container["Labels"][log_size_label] = size;
  }
  job.schedule = fields.text("schedule");
  fields.expect(!fields.has("schedule") || placement::Schedule::of(job.schedule), "schedule",
                placement::schedule_rule);
  return job;
}

}  // namespace dockherd::agent
