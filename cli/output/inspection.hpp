// What the commands `inspect` print: a JSON array as Docker's, or a line for each object by
// --format.
#pragma once

#include <optional>
#include <string>

#include "base/json_reader.hpp"

namespace dockherd::cli {

/// `objects` is an array. Returns the exit code.
int show_inspections(const json& objects, const std::optional<std::string>& format);

}  // namespace dockherd::cli
