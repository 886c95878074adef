#include "programs/volume_sync/files.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <linux/limits.h>
#include <sys/xattr.h>
#include <array>
#include <memory>

namespace dockherd::volume_sync {

std::optional<Status> status_of(int folder, const std::string& name) {
  Status status{};
  const int result = ::fstatat(folder, name.c_str(), &status, AT_SYMLINK_NOFOLLOW);
  if (result < 0 && errno == ENOENT) return std::nullopt;
  checked(result, name);
  return status;
}

Status status_of(int entry) {
  Status status{};
  checked(::fstat(entry, &status), "stat");
  return status;
}

OwnedDescriptor open_entry(int folder, const std::string& name, int flags) {
  // A file may have become a pipe since it was looked at.
  return OwnedDescriptor(
      checked(::openat(folder, name.c_str(), flags | O_NOFOLLOW | O_NONBLOCK, 0600), name));
}

std::set<std::string> names_in(int folder) {
  const std::string what = "reading a folder";
  const std::unique_ptr<DIR, int (*)(DIR*)> entries(
      ::fdopendir(checked(::openat(folder, ".", O_DIRECTORY), what)), ::closedir);
  std::set<std::string> names;
  while (entries != nullptr) {
    errno = 0;
    const dirent* entry = ::readdir(entries.get());
    if (entry == nullptr) break;
    names.insert(entry->d_name);
  }
  checked(-errno, what);
  names.erase(".");
  names.erase("..");
  return names;
}

void remove_entry(int folder, const std::string& name) {
  const auto status = status_of(folder, name);
  if (!status) return;
  const bool is_folder = S_ISDIR(status->st_mode);
  if (is_folder) {
    const OwnedDescriptor inner = open_entry(folder, name, O_DIRECTORY);
    for (const std::string& each : names_in(inner.get())) remove_entry(inner.get(), each);
  }
  checked(::unlinkat(folder, name.c_str(), is_folder ? AT_REMOVEDIR : 0), name);
}

OwnedDescriptor enter_folder(int folder, const std::string& name) {
  if (!status_of(folder, name)) checked(::mkdirat(folder, name.c_str(), 0700), name);
  return open_entry(folder, name, O_DIRECTORY);
}

std::string read_file(int folder, const std::string& name) {
  std::string text;
  if (!status_of(folder, name)) return text;
  const OwnedDescriptor file = open_entry(folder, name, O_RDONLY);
  std::array<char, PATH_MAX> piece;
  while (const ssize_t size = checked(::read(file.get(), piece.data(), piece.size()), name))
    text.append(piece.data(), static_cast<std::size_t>(size));
  return text;
}

void replace_file(int folder, const std::string& name, const std::string& text) {
  const std::string next = name + ".new";
  const OwnedDescriptor file = open_entry(folder, next, O_WRONLY | O_CREAT | O_TRUNC);
  if (checked(::write(file.get(), text.data(), text.size()), name) != std::ssize(text))
    throw std::system_error(ENOSPC, std::generic_category(), name);
  checked(::fsync(file.get()), name);
  checked(::renameat(folder, next.c_str(), folder, name.c_str()), name);
  checked(::fsync(folder), name);
}

ExtendedAttributes extended_attributes(int file) {
  std::array<char, XATTR_LIST_MAX> names;
  std::array<char, XATTR_SIZE_MAX> value;
  const ssize_t size = ::flistxattr(file, names.data(), names.size());
  if (size < 0 && errno == ENOTSUP) return {};
  const auto end = static_cast<std::size_t>(checked(size, "extended attributes"));
  ExtendedAttributes found;
  for (std::size_t at = 0; at < end;) {
    const std::string name = &names[at];
    at += name.size() + 1;
    if (!name.starts_with("user.") && !name.starts_with("trusted.") &&
        !name.starts_with("system.posix_acl_") && name != "security.capability")
      continue;
    const ssize_t length =
        checked(::fgetxattr(file, name.c_str(), value.data(), value.size()), name);
    found[name].assign(value.data(), static_cast<std::size_t>(length));
  }
  return found;
}

void set_extended_attributes(int file, const ExtendedAttributes& wanted) {
  for (const auto& [name, value] : extended_attributes(file)) {
    if (!wanted.contains(name)) checked(::fremovexattr(file, name.c_str()), name);
  }
  for (const auto& [name, value] : wanted)
    checked(::fsetxattr(file, name.c_str(), value.data(), value.size(), 0), name);
}

}  // namespace dockherd::volume_sync
