#include "agent/problems/job_problems.hpp"

namespace dockherd::agent {

void check_scheduled_jobs(const std::vector<const Job*>& jobs, Survey& survey) {
  std::map<std::string, const Job*> last_runs;  // By the id of their schedule.
  for (const Job* job : jobs) {
    if (job->progress.ended == 0 || job->progress.is_cancelled || job->deleted != 0) continue;
    const Job*& last = last_runs[job->part_of];
    if (last == nullptr || job->fired > last->fired) last = job;
  }
  for (const Job* job : jobs) {
    if (job->schedule.empty() || job->progress.is_cancelled || job->deleted != 0) continue;
    const Job* const run = last_runs[job->id];
    if (run == nullptr || run->state() != "failed") continue;
    const std::vector<Outcome>& failures = run->progress.failures;
    survey
        .add(make_problem(problem_kinds::job_failed, job->name, Severity::warning,
                          "the last run of the job " + job->name + " has failed" +
                              (failures.empty() ? "" : ": " + failures.back().reason),
                          "Look at its log:", {"dockherd job logs " + run->name}))
        .owner = job->owner;
  }
}

}  // namespace dockherd::agent
