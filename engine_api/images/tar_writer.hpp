// Makes small tar archives, and reads their files back. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace dockherd::engine_api {

struct ArchivedFile {
  std::string name;  ///< Less than 100 bytes.
  std::string contents;
  std::uint32_t mode = 0755, user = 0, group = 0;
};

std::string archive_with(const std::vector<ArchivedFile>& files);
/// The same from contents by name; anybody may read and run the files.
std::string archive_of(const std::map<std::string, std::string>& files);

/// The regular files, by the first 100 bytes of their names; as far as the archive is understood.
std::map<std::string, std::string_view> files_in(std::string_view archive);

}  // namespace dockherd::engine_api
