#include "programs/volume_sync/volume_folders.hpp"

#include <fcntl.h>
#include <sys/file.h>

#include "base/split.hpp"

namespace dockherd::volume_sync {

namespace {

constexpr const char* mark_file = "dockherd-mark";
constexpr const char* stamp_file = "dockherd-stamp";

OwnedDescriptor folder_above(int root, const std::string& path) {
  return open_entry(root, path.substr(0, path.rfind('/')), O_DIRECTORY);
}

}  // namespace

std::string mark_of(int root, const std::string& volume) {
  return read_file(root, volume + "/" + mark_file);
}

void set_mark(int root, const std::string& volume, const std::string& mark) {
  const OwnedDescriptor folder = open_entry(root, volume, O_DIRECTORY);
  if (!mark.empty()) return replace_file(folder.get(), mark_file, mark);
  remove_entry(folder.get(), mark_file);
  checked(::fsync(folder.get()), volume);
}

std::int64_t stamp_of(int root, const std::string& volume) {
  return number_of<std::int64_t>(read_file(root, volume + "/" + stamp_file)).value_or(0);
}

/// It overwrites the file in place, which needs no free space. The text never gets shorter.
bool raise_stamp(int root, const std::string& volume, std::int64_t moment) {
  const std::string path = volume + "/" + stamp_file, text = std::to_string(moment);
  const OwnedDescriptor file(::openat(root, path.c_str(), O_WRONLY | O_CREAT | O_NOFOLLOW, 0600));
  // Each standby has a sender of its own.
  if (!file.is_open() || ::flock(file.get(), LOCK_EX) != 0) return false;
  const std::int64_t before = stamp_of(root, volume);
  if (before == 0 && ::fsync(open_entry(root, volume, O_DIRECTORY).get()) != 0) return false;
  const bool is_written =
      before >= moment || ::pwrite(file.get(), text.data(), text.size(), 0) == std::ssize(text);
  return is_written && ::fdatasync(file.get()) == 0;
}

bool is_empty_folder(int root, const std::string& path) {
  return !status_of(root, path) || names_in(open_entry(root, path, O_DIRECTORY).get()).empty();
}

void move_folder(int root, const std::string& from, const std::string& to) {
  const bool is_of_a_volume = from.ends_with("/_data");
  const bool is_moved = is_of_a_volume ? is_empty_folder(root, from) : !status_of(root, from);
  if (!is_moved) {
    checked(::renameat(root, from.c_str(), root, to.c_str()), "moving " + from + " to " + to);
    checked(::fsync(folder_above(root, to).get()), to);
  }
  if (!is_of_a_volume || status_of(root, from)) return;
  checked(::mkdirat(root, from.c_str(), 0755), from);
  checked(::fsync(folder_above(root, from).get()), from);
}

}  // namespace dockherd::volume_sync
