#include "programs/volume_sync/volume_folders.hpp"

#include <fcntl.h>

#include "base/split.hpp"

namespace dockherd::volume_sync {

namespace {

constexpr const char* mark_file = "dockherd-mark";
const std::string own_file_prefix = "dockherd-";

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

Stamps stamps_of(int root, const std::string& volume) {
  Stamps stamps;
  const std::string mark = mark_of(root, volume);
  const OwnedDescriptor folder(::openat(root, volume.c_str(), O_DIRECTORY | O_NOFOLLOW));
  if (mark.empty() || !folder.is_open()) return stamps;
  for (const std::string& name : names_in(folder.get())) {
    if (!name.starts_with(own_file_prefix + "stamp")) continue;
    const std::string text = read_file(folder.get(), name);
    const auto [its_mark, moment] = halves_of(halves_of(text, '\n').first, ' ');
    if (its_mark == mark) stamps[name.substr(own_file_prefix.size())] = digits_of(moment);
  }
  return stamps;
}

/// It overwrites the file's first line in place, which needs no free space on ext4 and XFS.
void set_stamp(int root, const std::string& volume, const std::string& standby,
               std::int64_t moment) {
  const std::string name = own_file_prefix + (standby.empty() ? "stamp" : "stamp-" + standby);
  const std::string text = mark_of(root, volume) + " " + std::to_string(moment) + "\n";
  const std::string what = "writing " + volume + "/" + name;
  const OwnedDescriptor folder = open_entry(root, volume, O_DIRECTORY);
  const OwnedDescriptor file = open_entry(folder.get(), name, O_WRONLY | O_CREAT);
  // An empty file may be left from an attempt that did not get this far.
  if (status_of(file.get()).st_size == 0) checked(::fsync(folder.get()), what);
  if (checked(::pwrite(file.get(), text.data(), text.size(), 0), what) != std::ssize(text))
    throw std::system_error(ENOSPC, std::generic_category(), what);
  checked(::fdatasync(file.get()), what);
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
