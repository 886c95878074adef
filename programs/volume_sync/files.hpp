// System calls on the entries of an open folder. None follows a symbolic link. They throw
// std::system_error.
#pragma once

#include <sys/stat.h>
#include <cerrno>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <system_error>

#include "base/owned_descriptor.hpp"

namespace dockherd::volume_sync {

/// Passes on a system call's result, unless it is a failure.
template <typename Number>
Number checked(Number result, const std::string& what) {
  if (result < 0) throw std::system_error(errno, std::generic_category(), what);
  return result;
}

using Status = struct stat;
using ExtendedAttributes = std::map<std::string, std::string>;

/// Nothing when there is no such entry.
std::optional<Status> status_of(int folder, const std::string& name);
Status status_of(int entry);
inline off_t bytes_on_disk(const Status& status) {
  return status.st_blocks * 512;
}
OwnedDescriptor open_entry(int folder, const std::string& name, int flags);
std::set<std::string> names_in(int folder);
/// With all that is in it. It need not exist.
void remove_entry(int folder, const std::string& name);

/// Creates it if it is missing.
OwnedDescriptor enter_folder(int folder, const std::string& name);

/// Of a small file; empty when there is none.
std::string read_file(int folder, const std::string& name);
/// After a crash the file has the old text or the new one.
void replace_file(int folder, const std::string& name, const std::string& text);

/// ACLs and capabilities are among them. Labels of the host's security modules are not.
ExtendedAttributes extended_attributes(int file);
void set_extended_attributes(int file, const ExtendedAttributes& wanted);

}  // namespace dockherd::volume_sync
