// Makes small tar archives, and reads their files back. Pure.
#pragma once

#include <map>
#include <string>

namespace dockherd::engine_api {

/// Contents by name. Names have less than 100 bytes; anybody may read and run the files.
std::string archive_of(const std::map<std::string, std::string>& files);

/// The regular files, by the first 100 bytes of their names; as far as the archive is understood.
std::map<std::string, std::string_view> files_in(std::string_view archive);

}  // namespace dockherd::engine_api
