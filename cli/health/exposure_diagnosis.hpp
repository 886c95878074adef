// Checks what hosts let in: too little by their firewalls, or too much by published ports. Pure.
#pragma once

#include "cli/health/diagnosis.hpp"

namespace dockherd::cli {

/// `nodes` of list-nodes.
Findings check_firewalls(const json& nodes);

/// `containers` of list-containers, with `dockerInstance`.
Findings check_exposure(const json& nodes, const json& containers);

}  // namespace dockherd::cli
