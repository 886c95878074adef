// The verbs of docs/clusters.md. Any agent answers them by itself.
#pragma once

#include "agent/controllers/jobs/job_actions.hpp"

namespace dockherd::agent {

asio::awaitable<Result<json>> serve_cluster_verb(const WorkParts& parts, JobVerbs& jobs,
                                                 WorkVerb verb, trust::Principal caller);

}  // namespace dockherd::agent
