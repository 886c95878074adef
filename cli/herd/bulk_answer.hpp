// Prints the result for each container of a bulk request (docs/reference/rest.md).
#pragma once

#include <map>
#include <string>

#include "base/json_reader.hpp"

namespace dockherd::cli {

/// Prints the containers that succeeded on standard output, a line each, and those that failed on
/// standard error, with the reason. Returns the exit code. Missing hosts make it a failure, because
/// they may have some of the containers. `names`: names to print instead of ids. `may_be_gone`: it
/// is no failure when a container does not exist.
int tell_items(const json& answer, const std::map<std::string, std::string>& names = {},
               bool may_be_gone = false);

}  // namespace dockherd::cli
