// What a failed task has printed, short enough to keep in a record. Pure.
#pragma once

#include <string>

#include "base/json_reader.hpp"

namespace dockherd::agent {

/// The end of the container's log, followed by the result of its last health check if that failed.
/// `log` is the daemon's answer.
std::string task_output(std::string_view log, const json& inspection);

}  // namespace dockherd::agent
