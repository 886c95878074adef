// Compares a service's record with what its hosts report, and writes down which tasks are to run
// where. Pure.
#pragma once

#include <optional>

#include "agent/controllers/services/task_slots.hpp"

namespace dockherd::agent {

/// Changes `service`, and counts its new tasks in `ledger`, which has the others already. Returns
/// after how long to plan again, even if nothing is heard.
std::optional<Duration> plan_service(Service& service, const ServiceFacts& facts,
                                     TaskLedger& ledger);

}  // namespace dockherd::agent
