#include "programs/volume_sync/receiver.hpp"

#include <fcntl.h>
#include <vector>

#include "programs/volume_sync/write_out.hpp"

namespace dockherd::volume_sync {

namespace {

/// With more entries than this the whole file system is synced, which also writes the files of all
/// other containers.
constexpr std::size_t most_synced_one_by_one = 200;
constexpr std::uint64_t records_per_progress = 64;

void write_block(RecordReader& input, int file, WriteBehind& behind) {
  auto offset = input.value<off_t>();
  const std::string block = input.text();
  for (std::string_view rest = block; !rest.empty();) {
    const ssize_t written =
        checked(::pwrite(file, rest.data(), rest.size(), offset), "writing a file");
    rest.remove_prefix(static_cast<std::size_t>(written));
    offset += written;
  }
  behind.wrote(file, block.size());
}

void set_owner(int folder, const char* name, const Metadata& metadata) {
  checked(::fchownat(folder, name, static_cast<uid_t>(metadata.user),
                     static_cast<gid_t>(metadata.group), AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH),
          "setting an owner");
}

/// In this order: a new owner clears capabilities and the set-id bits.
void finish_entry(RecordReader& input, int entry) {
  const auto metadata = input.value<Metadata>();
  const auto mode = static_cast<mode_t>(metadata.mode);
  if (S_ISREG(mode)) checked(::ftruncate(entry, metadata.size), "setting a size");
  set_owner(entry, "", metadata);
  set_extended_attributes(entry, input.attributes());
  checked(::fchmod(entry, mode & ALLPERMS), "setting a mode");
  checked(::futimens(entry, metadata.times.data()), "setting a time");
}

void make_special(RecordReader& input, int folder, const std::string& name) {
  const auto metadata = input.value<Metadata>();
  const auto mode = static_cast<mode_t>(metadata.mode);
  const std::string target = input.text();
  const char* path = name.c_str();
  checked(S_ISLNK(mode) ? ::symlinkat(target.c_str(), folder, path)
                        : ::mknodat(folder, path, mode, static_cast<dev_t>(metadata.device)),
          name);
  set_owner(folder, path, metadata);
  if (!S_ISLNK(mode)) checked(::fchmodat(folder, path, mode & ALLPERMS, 0), name);
  checked(::utimensat(folder, path, metadata.times.data(), AT_SYMLINK_NOFOLLOW), name);
}

void change_name(RecordReader& input, Record record, int root, int folder) {
  const std::string name = input.text();
  if (record == Record::rename) {
    const std::string next = input.text();
    if (status_of(folder, name))
      checked(::renameat(folder, name.c_str(), folder, next.c_str()), name);
    return;
  }
  remove_entry(folder, name);
  if (record == Record::special) make_special(input, folder, name);
  if (record == Record::link)
    checked(::linkat(root, input.text().c_str(), folder, name.c_str(), 0), name);
}

}  // namespace

void receive_pass(RecordReader& input, int root, const std::function<void()>& on_progress) {
  std::vector<OwnedDescriptor> entered, changed;
  WriteBehind behind;
  std::uint64_t records = 0;
  for (auto record = input.value<Record>(); record != Record::end; record = input.value<Record>()) {
    const int current = entered.empty() ? root : entered.back().get();
    if (record == Record::block) {
      write_block(input, current, behind);
    } else if (record == Record::leave && !entered.empty()) {
      finish_entry(input, current);
      if (changed.size() <= most_synced_one_by_one) changed.push_back(std::move(entered.back()));
      entered.pop_back();
    } else if (record == Record::folder) {
      entered.push_back(enter_folder(current, input.text()));
    } else if (record == Record::file) {
      entered.push_back(open_entry(current, input.text(), O_WRONLY | O_CREAT));
    } else {
      change_name(input, record, root, current);
    }
    if (++records % records_per_progress == 0) on_progress();
  }
  on_progress();
  if (changed.size() > most_synced_one_by_one) {
    for (const std::string& name : names_in(root))
      checked(::syncfs(open_entry(root, name, O_DIRECTORY).get()), name);
    return;
  }
  for (const OwnedDescriptor& entry : changed) checked(::fsync(entry.get()), "syncing");
  // The root of a move's volumes is no folder on a disk.
  if (::fsync(root) < 0 && errno != EINVAL && errno != EROFS) checked(-1, "syncing");
}

}  // namespace dockherd::volume_sync
