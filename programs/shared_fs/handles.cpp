#include "programs/shared_fs/handles.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/stat.h>

#include <cerrno>
#include <deque>
#include <map>
#include <string>

namespace dockherd::shared_fs {

namespace {

constexpr int inode_bits = 40;
constexpr std::uint64_t inode_mask = (std::uint64_t{1} << inode_bits) - 1,
                        generation_mask = (1 << 22) - 1;
constexpr std::int64_t writing_bit = std::int64_t{1} << 62;
constexpr std::size_t most_entries_searched = 200'000, most_paths_remembered = 1'000;

bool is_file_of(const std::string& path, std::int64_t handle) {
  const OwnedDescriptor file(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK));
  return file.is_open() && handle_of(file.get(), true) == handle;
}

/// Looks in the file's former folder, then in all. Empty when it is not found.
std::string search_for(const std::string& former, std::int64_t handle) {
  std::deque<std::string> folders{former.substr(0, former.rfind('/') + 1), "/"};
  std::string found;
  std::size_t entries = 0;
  for (bool is_first = true; !folders.empty() && found.empty() && entries < most_entries_searched;
       is_first = false) {
    const std::string path = folders.front();
    folders.pop_front();
    DIR* folder = ::opendir(path.c_str());
    if (folder == nullptr) continue;
    while (const dirent* entry = ::readdir(folder)) {
      const std::string name = entry->d_name;
      ++entries;
      if (entry->d_type == DT_DIR && !is_first && name != "." && name != "..")
        folders.push_back(path + name + "/");
      if (((entry->d_ino ^ static_cast<std::uint64_t>(handle)) & inode_mask) == 0 &&
          is_file_of(path + name, handle))
        found = path + name;
    }
    ::closedir(folder);
  }
  return found;
}

}  // namespace

std::int64_t handle_of(int descriptor, bool is_for_writing) {
  struct stat is{};
  if (::fstat(descriptor, &is) < 0) return -1;
  long generation = 0;  // It stays 0 on file systems that have none.
  ::ioctl(descriptor, FS_IOC_GETVERSION, &generation);
  const std::uint64_t identity =
      (is.st_ino & inode_mask) | (static_cast<std::uint64_t>(generation) & generation_mask)
                                     << inode_bits;
  return static_cast<std::int64_t>(identity) | (is_for_writing ? writing_bit : 0);
}

OwnedDescriptor open_by_handle(const char* path, std::int64_t handle, int flags,
                               std::string& found) {
  thread_local std::map<std::int64_t, std::string> renamed;  // Of this connection.
  found = path;
  const bool is_for_writing = (handle & writing_bit) != 0;
  const auto open_at = [&](const char* where) {
    OwnedDescriptor file(::open(where, flags | O_NOFOLLOW));
    if (handle == 0 || !file.is_open() || handle_of(file.get(), is_for_writing) == handle)
      return file;
    file = OwnedDescriptor();
    errno = ESTALE;
    return file;
  };
  OwnedDescriptor file = open_at(path);
  const bool is_elsewhere =
      errno == ESTALE || errno == ENOENT || errno == ENOTDIR || errno == EISDIR || errno == ELOOP;
  if (file.is_open() || handle == 0 || !is_elsewhere) return file;
  if (is_for_writing) {
    if (renamed.size() > most_paths_remembered) renamed.clear();
    std::string& now = renamed[handle];
    if (!is_file_of(now, handle)) now = search_for(path, handle);
    file = open_at(now.c_str());
    found = now;
  }
  if (!file.is_open()) errno = ESTALE;
  return file;
}

}  // namespace dockherd::shared_fs
