// Whose task runs next, and where: the user who has least running comes first, then their job of
// the highest priority, then the oldest. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "agent/controllers/jobs/task_round.hpp"

namespace dockherd::agent {

/// After so many seconds without a start, a job reserves a host against the jobs behind it.
inline constexpr std::int64_t reserves_after = 600;

struct QueuedJob {
  std::shared_ptr<const Job> job;
  JobProgress progress;  ///< A job whose `why` is set gets no new task.
};

/// Starts tasks in each job's `progress`, and notes why the others wait. `quotas` has the users who
/// have a quota.
void hand_out(std::vector<QueuedJob>& jobs, const std::map<std::string, const HostReport*>& hosts,
              std::map<std::string, Resources> quotas, std::int64_t now);

}  // namespace dockherd::agent
