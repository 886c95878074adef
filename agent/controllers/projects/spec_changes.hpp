// What differs between a service and what its project wants of it, in the words of a Compose file.
// Pure.
#pragma once

#include <set>
#include <string>

#include "base/json_reader.hpp"

namespace dockherd::agent {

/// "image", "environment DB_HOST", "replicas 2 to 3"; none when the service is as wanted. The
/// values of variables are never among them. `present` is the herd's, `wanted` one of ProjectSpecs.
std::set<std::string> changes_between(const json& present, const json& wanted);

}  // namespace dockherd::agent
