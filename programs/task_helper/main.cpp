// dockherd-task drain MILLISECONDS | guard FOLDER | remove FOLDER
//
// It says "ready" on standard error when it is done, or what has failed.
#include <fcntl.h>
#include <ftw.h>
#include <linux/magic.h>
#include <poll.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <string>

#include "base/split.hpp"
#include "programs/task_helper/socket_table.hpp"

namespace {

constexpr int look_milliseconds = 50;

/// Empty when there is no such file, as without IPv6.
std::string contents_of(const char* file) {
  std::string text;
  const int descriptor = ::open(file, O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return text;
  std::array<char, 16'384> piece{};
  for (ssize_t size = 0; (size = ::read(descriptor, piece.data(), piece.size())) > 0;)
    text.append(piece.data(), static_cast<std::size_t>(size));
  ::close(descriptor);
  return text;
}

/// Waits until no client is connected, for that long at most.
std::string drain(std::int64_t milliseconds) {
  for (; milliseconds > 0; milliseconds -= look_milliseconds) {
    const std::string table = contents_of("/proc/net/tcp") + contents_of("/proc/net/tcp6");
    if (dockherd::task_helper::clients_in(table) == 0) break;
    ::poll(nullptr, 0, look_milliseconds);
  }
  return "";
}

/// Closes the folder to the host's other users, and fails unless it is in memory.
std::string guard(const char* folder) {
  struct statfs file_system{};
  if (::statfs(folder, &file_system) < 0 || ::chmod(folder, S_IRWXU) < 0)
    return std::strerror(errno);
  return file_system.f_type == TMPFS_MAGIC || file_system.f_type == RAMFS_MAGIC
             ? ""
             : "the host's /run is on a disk: mount a tmpfs there";
}

/// With all that is in it. Links are not followed.
std::string remove_folder(const char* folder) {
  constexpr int open_folders = 16;
  const auto remove_one = [](const char* path, const struct stat*, int, FTW*) {
    return std::remove(path);
  };
  const bool has_failed = ::nftw(folder, remove_one, open_folders, FTW_DEPTH | FTW_PHYS) != 0;
  return has_failed && errno != ENOENT ? std::strerror(errno) : "";
}

}  // namespace

int main(int count, char** arguments) {
  const std::string_view mode = count == 3 ? arguments[1] : "";
  std::string failure = "usage: dockherd-task drain MILLISECONDS | guard FOLDER | remove FOLDER";
  if (mode == "drain") failure = drain(dockherd::number_of<std::int64_t>(arguments[2]).value_or(0));
  if (mode == "guard") failure = guard(arguments[2]);
  if (mode == "remove") failure = remove_folder(arguments[2]);
  std::fputs(failure.empty() ? "ready\n" : (failure + "\n").c_str(), stderr);
  return failure.empty() ? EXIT_SUCCESS : EXIT_FAILURE;
}
