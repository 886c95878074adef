// JSON as people write and save it. Every JSON file of dockherd is read by this parser. Pure.
#pragma once

#include <string_view>

#include "base/error.hpp"
#include "base/json_reader.hpp"

namespace dockherd {

/// Parses `text` as JSON within limits::json_depth. A key that is twice in one object is an error.
/// Also accepted: `//` and `/* */` comments, a comma after the last item, True, False and None as
/// Python prints them, and no-break spaces. Syntax errors give the line and column in `text`.
Result<json> parse_commented_json(std::string_view text);

/// Whether `text` has comments.
bool has_comments(std::string_view text);

}  // namespace dockherd
