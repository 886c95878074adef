// Turns a user's request into a job.
#pragma once

#include <string>

#include "agent/controllers/jobs/job.hpp"
#include "agent/controllers/workloads/cluster.hpp"
#include "agent/store/store.hpp"

namespace dockherd::agent {

/// Gives it a name and an owner, puts it into the cluster if there is one, and checks it.
Result<Job> prepare_job(Herd& herd, const Store& store, const trust::Principal& caller,
                        const std::string& name, Job job, const Cluster* cluster);

/// Writes its record. A repeat of the same request does nothing; `ever`: also when that job has
/// ended.
asio::awaitable<Result<void>> submit(Herd& herd, Store& store, Job job, bool ever);
/// What submit() says to the body of a record of that name.
Result<void> may_submit(const Job& job, const json& body, bool ever);

}  // namespace dockherd::agent
