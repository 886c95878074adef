// Keeps tasks on the host that has the contents of their named volumes.
#pragma once

#include "agent/controllers/jobs/job.hpp"
#include "agent/controllers/workloads/work_parts.hpp"

namespace dockherd::agent {

/// Fails when the attempt would get an empty volume here in place of one on another host. Only a
/// hard rule that excludes that host takes a task elsewhere.
asio::awaitable<Result<void>> check_volumes(const WorkParts& parts, const Job& job,
                                            const Attempt& attempt);

}  // namespace dockherd::agent
