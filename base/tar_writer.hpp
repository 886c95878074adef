// Makes small tar archives, and reads their files back. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace dockherd {

struct ArchivedFile {
  enum class Kind : char { file = '0', link = '2', folder = '5' };

  std::string name;
  std::string contents;  ///< Of a symbolic link, its target.
  std::uint32_t mode = 0755, user = 0, group = 0;
  Kind kind = Kind::file;
  std::int64_t modified = 0;  ///< Seconds since 1970.
};

/// One entry of an archive. Entries may be joined, and need no end after them.
std::string archived(const ArchivedFile& file);
std::string archive_with(const std::vector<ArchivedFile>& files);
/// The same from contents by name; anybody may read and run the files.
std::string archive_of(const std::map<std::string, std::string>& files);

/// The regular files, by the first 100 bytes of their names; as far as the archive is understood.
std::map<std::string, std::string_view> files_in(std::string_view archive);

}  // namespace dockherd
