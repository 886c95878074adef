#include "programs/volume_sync/sender.hpp"

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/vfs.h>
#include <xxhash.h>
#include <algorithm>
#include <ctime>

namespace dockherd::volume_sync {

namespace {

constexpr off_t block_length = block_size;

std::int64_t change_time(const Status& status) {
  return std::int64_t{status.st_ctim.tv_sec} * 1'000'000'000 + status.st_ctim.tv_nsec;
}

off_t bytes_on_disk(const Status& status) {
  return status.st_blocks * 512;
}

bool has_more_names(const Status& status) {
  return !S_ISDIR(status.st_mode) && status.st_nlink > 1;
}

/// These set a file's times on a write to a mapped page, too. On others all files are read in each
/// round.
bool has_exact_times(int folder) {
  struct statfs mount {};
  checked(::fstatfs(folder, &mount), "statfs");
  const auto type = static_cast<std::uint32_t>(mount.f_type);
  return type == EXT4_SUPER_MAGIC || type == XFS_SUPER_MAGIC || type == BTRFS_SUPER_MAGIC;
}

/// The entry was removed, replaced or leased while it was looked at.
bool is_of_a_change(const std::system_error& failure) {
  return std::set{ENOENT, ENOTDIR, ELOOP, EINVAL, ENXIO, ENODATA, EAGAIN}.contains(
      failure.code().value());
}

/// The first block from `offset` on that is no hole.
off_t next_data(int file, const Status& status, off_t offset) {
  if (bytes_on_disk(status) >= status.st_size) return offset;
  const off_t data = ::lseek(file, offset, SEEK_DATA);
  if (data < 0) return errno == ENXIO ? status.st_size : offset;
  return data / block_length * block_length;
}

/// Fills up with zeros when the file has shrunk meanwhile.
void read_block(int file, off_t offset, char* bytes, std::size_t size) {
  char* const end = bytes + size;
  for (ssize_t got = 1; got > 0 && bytes < end; bytes += got, offset += got) {
    got = checked(::pread(file, bytes, static_cast<std::size_t>(end - bytes), offset), "read");
  }
  std::fill(bytes, end, '\0');
}

}  // namespace

std::uint64_t measure(int folder) {
  std::uint64_t bytes = 0;
  for (const std::string& name : names_in(folder)) {
    try {
      const Status status = status_of(folder, name).value_or(Status());
      if (S_ISDIR(status.st_mode)) bytes += measure(open_entry(folder, name, O_DIRECTORY).get());
      if (S_ISREG(status.st_mode))
        bytes += static_cast<std::uint64_t>(std::min(status.st_size, bytes_on_disk(status))) /
                 std::max<nlink_t>(status.st_nlink, 1);
    } catch (const std::system_error&) {
      continue;  // A round reports what matters.
    }
  }
  return bytes;
}

std::uint64_t Sender::send_round(bool is_last) {
  is_last_ = is_last;
  send_entries(root_, sent_);
  output_.write(Record::end);
  return output_.flush();
}

RecordWriter& Sender::output() {
  while (entered_ < path_.size()) output_.write(Record::folder, path_[entered_++]);
  return output_;
}

std::string Sender::path_of(const std::string& name) const {
  std::string path;
  for (const std::string& folder : path_) path += folder + "/";
  return path + name;
}

void Sender::send_entries(int folder, Sent& sent) {
  const std::set<std::string> names = names_in(folder);
  std::erase_if(sent.entries, [&](const auto& entry) {
    const bool is_gone = !names.contains(entry.first);
    if (is_gone) output().write(Record::remove, entry.first);
    return is_gone;
  });
  const std::size_t depth = path_.size();
  for (const std::string& name : names) {
    if (depth == 0) {
      first_names_.clear();
      has_exact_times_ = has_exact_times(open_entry(folder, name, O_DIRECTORY).get());
    }
    try {
      send_entry(folder, name, sent.entries[name]);
    } catch (const std::system_error& failure) {
      const bool was_entered = entered_ > depth;
      path_.resize(depth);
      if (is_last_ || was_entered || !is_of_a_change(failure))
        throw std::runtime_error(path_of(name) + ": " + failure.code().message());
      sent.entries[name] = Sent();
    }
  }
}

void Sender::send_entry(int folder, const std::string& name, Sent& sent) {
  const auto status = status_of(folder, name);
  if (!status) throw std::system_error(ENOENT, std::generic_category());
  if (send_as_link(name, *status)) {
    sent = Sent();
    return;
  }
  const mode_t type = status->st_mode & S_IFMT;
  if (sent.type != type) {
    if (!path_.empty()) output().write(Record::remove, name);
    sent = Sent();
  }
  // Times are coarse, and a write gets its time before its bytes are there.
  const bool has_settled =
      has_exact_times_ && std::time(nullptr) - status->st_ctim.tv_sec >= settles_in_;
  if (sent.inode != status->st_ino || sent.changed != change_time(*status)) sent.changed = -1;
  if (sent.changed < 0 || type == S_IFDIR) send_content(folder, name, *status, sent);
  sent.type = type;
  sent.inode = status->st_ino;
  sent.changed = has_settled ? change_time(*status) : -1;
  if (has_more_names(*status)) first_names_[{status->st_dev, status->st_ino}] = path_of(name);
}

/// Hard links are sent again in every round, because their target may have been replaced.
bool Sender::send_as_link(const std::string& name, const Status& status) {
  const auto first = first_names_.find({status.st_dev, status.st_ino});
  if (!has_more_names(status) || first == first_names_.end()) return false;
  output().write(Record::link, name, first->second);
  return true;
}

void Sender::send_content(int folder, const std::string& name, const Status& status, Sent& sent) {
  const bool is_folder = S_ISDIR(status.st_mode);
  if (!is_folder && !S_ISREG(status.st_mode)) {
    const ssize_t length =
        S_ISLNK(status.st_mode)
            ? checked(::readlinkat(folder, name.c_str(), buffer_.data(), block_size), name)
            : 0;
    output().write(Record::special, name, status,
                   buffer_.substr(0, static_cast<std::size_t>(length)));
    return;
  }
  const OwnedDescriptor entry = open_entry(folder, name, is_folder ? O_DIRECTORY : O_RDONLY);
  Status opened{};
  checked(::fstat(entry.get(), &opened), name);
  if (!is_folder && !S_ISREG(opened.st_mode))
    throw std::system_error(ENOENT, std::generic_category());
  const ExtendedAttributes attributes = extended_attributes(entry.get());
  if (is_folder) {
    path_.push_back(name);
    send_entries(entry.get(), sent);
    if (sent.changed < 0) output();
    path_.pop_back();
    if (entered_ <= path_.size()) return;
  } else {
    output().write(Record::file, name);
    ++entered_;
    send_blocks(entry.get(), status, sent);
  }
  --entered_;
  output_.write(Record::leave, status, attributes.size());
  for (const auto& [key, value] : attributes) output_.write(key, value);
}

void Sender::send_blocks(int file, const Status& status, Sent& sent) {
  // A write to a mapped page changes the file's time only if the page was clean.
  constexpr unsigned all_pages =
      SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;
  if (!is_last_ && has_exact_times_) checked(::sync_file_range(file, 0, 0, all_pages), "flush");
  std::vector<Block> blocks;
  auto known = sent.blocks.begin();
  for (off_t offset = 0;; offset += block_length) {
    offset = next_data(file, status, offset);
    // A block that has become a hole is overwritten.
    const bool is_known = known != sent.blocks.end() && known->offset <= offset;
    if (is_known) offset = known->offset;
    if (offset >= status.st_size) break;
    const auto size = static_cast<std::size_t>(std::min(block_length, status.st_size - offset));
    read_block(file, offset, buffer_.data(), size);
    const XXH128_hash_t hash = XXH3_128bits(buffer_.data(), size);
    blocks.push_back({offset, {hash.low64, hash.high64}});
    if (!is_known || known->hash != blocks.back().hash)
      output_.write(Record::block, offset, std::string_view(buffer_.data(), size));
    if (is_known) ++known;
  }
  sent.blocks = std::move(blocks);
}

}  // namespace dockherd::volume_sync
