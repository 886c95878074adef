#include "programs/volume_sync/volume_folders.hpp"

#include <fcntl.h>

namespace dockherd::volume_sync {

namespace {

constexpr const char* mark_file = "dockherd-mark";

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
