#include "base/socket_file.hpp"

#include <sys/stat.h>

namespace dockherd {

std::optional<SocketFile> socket_file_at(const std::string& path) {
  struct stat found{};
  if (::stat(path.c_str(), &found) != 0 || !S_ISSOCK(found.st_mode)) return std::nullopt;
  // Not st_ctim: dockerd sets its socket's group after creating it.
#ifdef __APPLE__
  const timespec modified = found.st_mtimespec;
#else
  const timespec modified = found.st_mtim;
#endif
  return SocketFile{static_cast<std::uint64_t>(found.st_dev), found.st_ino, modified.tv_sec,
                    modified.tv_nsec};
}

}  // namespace dockherd
