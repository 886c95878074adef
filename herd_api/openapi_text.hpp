// The two files of openapi.hpp as they were when the program was built.
#pragma once

#include <string_view>

namespace dockherd::herd_api {

extern const std::string_view openapi_paths;
extern const std::string_view openapi_actions;

}  // namespace dockherd::herd_api
