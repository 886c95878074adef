// Reads array, parallel, retries, time, priority, results, log_size, lost and schedule. Pure.
#pragma once

#include "agent/controllers/jobs/job.hpp"
#include "agent/controllers/workloads/fields.hpp"

namespace dockherd::agent {

Job read_job(Fields& fields, json container);

}  // namespace dockherd::agent
