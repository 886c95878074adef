#include "programs/volume_sync/holes.hpp"

#include <fcntl.h>

#include <array>

#include "programs/volume_sync/files.hpp"

namespace dockherd::volume_sync {

namespace {

constexpr off_t min_hole_bytes = 64 << 10;

void dig_holes_in_file(int file, const Status& status) {
  const ExtendedAttributes attributes = extended_attributes(file);
  const std::string zeros(min_hole_bytes, '\0');
  std::string block = zeros;
  bool has_changed = false;
  for (off_t at = 0; (at = ::lseek(file, at, SEEK_DATA)) >= 0; at += min_hole_bytes) {
    if (checked(::pread(file, block.data(), block.size(), at), "reading") < min_hole_bytes) break;
    if (block != zeros) continue;
    // On a file system without holes, the file stays as it is.
    if (::fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, at, min_hole_bytes) != 0)
      break;
    has_changed = true;
  }
  if (!has_changed) return;
  // The kernel treats a new hole as a write, which drops capabilities and the setuid bit.
  checked(::fchmod(file, status.st_mode & 07777), "setting a mode");
  set_extended_attributes(file, attributes);
  const std::array times{status.st_atim, status.st_mtim};
  checked(::futimens(file, times.data()), "setting a time");
}

}  // namespace

void dig_holes(int folder) {
  for (const std::string& name : names_in(folder)) {
    const std::optional<Status> status = status_of(folder, name);
    if (!status) continue;
    if (S_ISDIR(status->st_mode)) dig_holes(open_entry(folder, name, O_DIRECTORY).get());
    if (S_ISREG(status->st_mode) && status->st_size >= min_hole_bytes)
      dig_holes_in_file(open_entry(folder, name, O_RDWR).get(), *status);
  }
}

}  // namespace dockherd::volume_sync
