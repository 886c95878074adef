// Finds the scheduled jobs whose last run has failed. Other jobs have somebody who waits for them.
// Pure.
#pragma once

#include "agent/controllers/jobs/job.hpp"
#include "agent/problems/survey.hpp"

namespace dockherd::agent {

void check_scheduled_jobs(const std::vector<const Job*>& jobs, Survey& survey);

}  // namespace dockherd::agent
