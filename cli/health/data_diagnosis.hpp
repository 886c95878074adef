// Checks whether the herd's data is where its containers are. Pure.
#pragma once

#include "base/json_reader.hpp"
#include "cli/health/diagnosis.hpp"

namespace dockherd::cli {

/// `conflicts`: the answer to GET /system/volume-conflicts; `warnings`: that to list-warnings.
/// Either may be null. Says nothing when all is well.
Findings check_data(const json& conflicts, const json& warnings);

}  // namespace dockherd::cli
