// The description of dockherd's own API (OpenAPI 3.1), out of two files that are in the program:
// openapi_paths.json, the document without the actions, and openapi_actions.json, which has each
// field once and says which action takes which. Pure.
#pragma once

#include <string_view>

#include "base/json_reader.hpp"

namespace dockherd::herd_api {

/// A schema for each action under its name, and `Verb`, which is one of them.
json openapi_document(std::string_view version);

}  // namespace dockherd::herd_api
