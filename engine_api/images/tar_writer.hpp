// Makes small tar archives. Pure.
#pragma once

#include <map>
#include <string>

namespace dockherd::engine_api {

/// Contents by name. Names have less than 100 bytes; anybody may read and run the files.
std::string archive_of(const std::map<std::string, std::string>& files);

}  // namespace dockherd::engine_api
