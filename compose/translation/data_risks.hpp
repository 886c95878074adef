// Finds the likely mistakes by which a deploy would start a service without its data. Pure.
#pragma once

#include <string>
#include <vector>

#include "compose/translation/project_facts.hpp"

namespace dockherd::compose {

/// Returns a sentence for each. `service` is from the project's model, and `wanted` is its
/// translation.
std::vector<std::string> data_risks(const json& service, const model::ServiceSpec& wanted,
                                    const ProjectFacts& facts);

}  // namespace dockherd::compose
