// What `dockherd doctor` says about records, and about tasks that cannot start. Pure.
#pragma once

#include "cli/health/diagnosis.hpp"

namespace dockherd::cli {

/// `nodes`: the rows of list-nodes.
Findings check_records(const json& nodes);

/// Takes the answers to GET /services and GET /tasks. Gives at most one finding for each service.
Findings check_tasks(const json& services, const json& tasks);

}  // namespace dockherd::cli
