// A rolling update: which slots get a successor, when their predecessors stop, and what follows
// from failures. Pure.
#pragma once

#include "agent/controllers/services/task_slots.hpp"

namespace dockherd::agent {

/// Also replaces the tasks whose hosts no longer meet the constraints, in the same way.
void plan_rolling_update(TaskSlots& slots);

}  // namespace dockherd::agent
