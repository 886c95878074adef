// What the commands about volumes share: asking first, and following an operation of the herd.
#pragma once

#include <optional>
#include <string>
#include "cli/herd/herd_client.hpp"

namespace dockherd::cli {

/// Asks at a terminal, unless `is_agreed`. Returns an exit code when the command is not to go on.
std::optional<int> ask_first(const std::string& question, bool is_agreed);

/// Tells the steps of the operation that an action has begun, and returns its result.
Result<json> follow_operation(HerdClient& herd, const json& begun);

/// "a, b" of a list of texts.
std::string names_text(const json& names);

}  // namespace dockherd::cli
