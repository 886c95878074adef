#include "programs/volume_sync/receiver.hpp"

#include <fcntl.h>
#include <array>
#include <vector>

#include "programs/volume_sync/records.hpp"

namespace dockherd::volume_sync {

namespace {

OwnedDescriptor enter_folder(int folder, const std::string& name) {
  if (!status_of(folder, name)) checked(::mkdirat(folder, name.c_str(), 0700), name);
  return open_entry(folder, name, O_DIRECTORY);
}

void write_block(int file) {
  auto offset = read_value<off_t>();
  const std::string block = read_text();
  for (std::string_view rest = block; !rest.empty();) {
    const ssize_t written =
        checked(::pwrite(file, rest.data(), rest.size(), offset), "writing a file");
    rest.remove_prefix(static_cast<std::size_t>(written));
    offset += written;
  }
}

/// In this order: a new owner clears capabilities and the set-id bits.
void finish_entry(int entry) {
  const auto status = read_value<Status>();
  ExtendedAttributes attributes;
  for (auto count = read_value<std::size_t>(); count > 0; --count) {
    const std::string name = read_text();
    attributes[name] = read_text();
  }
  if (S_ISREG(status.st_mode)) checked(::ftruncate(entry, status.st_size), "setting a size");
  checked(::fchown(entry, status.st_uid, status.st_gid), "setting an owner");
  set_extended_attributes(entry, attributes);
  checked(::fchmod(entry, status.st_mode & ALLPERMS), "setting a mode");
  checked(::futimens(entry, std::array{status.st_atim, status.st_mtim}.data()), "setting a time");
}

void make_special(int folder, const std::string& name) {
  const auto status = read_value<Status>();
  const std::string target = read_text();
  const char* path = name.c_str();
  const bool is_link = S_ISLNK(status.st_mode);
  checked(is_link ? ::symlinkat(target.c_str(), folder, path)
                  : ::mknodat(folder, path, status.st_mode, status.st_rdev),
          name);
  checked(::fchownat(folder, path, status.st_uid, status.st_gid, AT_SYMLINK_NOFOLLOW), name);
  if (!is_link) checked(::fchmodat(folder, path, status.st_mode & ALLPERMS, 0), name);
  checked(::utimensat(folder, path, std::array{status.st_atim, status.st_mtim}.data(),
                      AT_SYMLINK_NOFOLLOW),
          name);
}

}  // namespace

void receive_round(int root) {
  std::vector<OwnedDescriptor> entered;
  for (auto record = read_value<Record>(); record != Record::end; record = read_value<Record>()) {
    const int current = entered.empty() ? root : entered.back().get();
    if (record == Record::block) {
      write_block(current);
    } else if (record == Record::leave && !entered.empty()) {
      finish_entry(current);
      entered.pop_back();
    } else if (record == Record::folder) {
      entered.push_back(enter_folder(current, read_text()));
    } else if (record == Record::file) {
      entered.push_back(open_entry(current, read_text(), O_WRONLY | O_CREAT));
    } else {
      const std::string name = read_text();
      remove_entry(current, name);
      if (record == Record::special) make_special(current, name);
      if (record == Record::link)
        checked(::linkat(root, read_text().c_str(), current, name.c_str(), 0), name);
    }
  }
  for (const std::string& name : names_in(root))
    checked(::syncfs(open_entry(root, name, O_DIRECTORY).get()), name);
}

}  // namespace dockherd::volume_sync
