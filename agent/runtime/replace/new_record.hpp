// Creates the record that a move starts with.
#pragma once

#include <string>
#include <vector>

#include "agent/runtime/replace/move_plan.hpp"
#include "agent/runtime/replace/move_record.hpp"
#include "agent/state/herd.hpp"

namespace dockherd::agent {

/// For one try to move these containers to that host; see read_group().
MoveRecord new_record(Herd& herd, const std::vector<MovePlan>& plans, const std::string& to);

}  // namespace dockherd::agent
