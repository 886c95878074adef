#include "programs/volume_sync/sender.hpp"

#include <fcntl.h>
#include <linux/limits.h>
#include <linux/magic.h>
#include <sys/random.h>
#include <sys/vfs.h>
#include <algorithm>
#include <thread>

#include "programs/volume_sync/write_out.hpp"

namespace dockherd::volume_sync {

namespace {

/// While writers are frozen, a file that was quiet for so long before its last reading is not read
/// again. A single write that takes longer is found by the next pass with running writers.
constexpr std::int64_t quiet_seconds = 5;
constexpr std::int64_t nano_in_a_second = 1'000'000'000;
constexpr unsigned most_threads = 8;

std::int64_t nano_of(const timespec& time) {
  return std::int64_t{time.tv_sec} * nano_in_a_second + time.tv_nsec;
}

std::int64_t now_nano() {
  timespec now{};
  ::clock_gettime(CLOCK_REALTIME, &now);
  return nano_of(now);
}

bool has_more_names(const Status& status) {
  return !S_ISDIR(status.st_mode) && status.st_nlink > 1;
}

std::uint64_t share_of_size(const Status& status) {
  if (!S_ISREG(status.st_mode)) return 0;
  return static_cast<std::uint64_t>(std::min(status.st_size, bytes_on_disk(status))) /
         std::max<nlink_t>(status.st_nlink, 1);
}

/// These set a file's times on a write to a mapped page, too. On others all files are read in each
/// pass.
bool has_exact_times(int folder) {
  struct statfs mount{};
  checked(::fstatfs(folder, &mount), "statfs");
  const auto type = static_cast<std::uint32_t>(mount.f_type);
  return type == EXT4_SUPER_MAGIC || type == XFS_SUPER_MAGIC || type == BTRFS_SUPER_MAGIC;
}

/// The entry was removed, replaced or leased while it was looked at.
bool is_of_a_change(const std::system_error& failure) {
  return std::set{ENOENT, ENOTDIR, ELOOP, EINVAL, ENXIO, ENODATA, EAGAIN}.contains(
      failure.code().value());
}

/// Reading an entry is no change of it, so the time of access is left out.
std::uint64_t hash_of_metadata(const Status& status, const ExtendedAttributes& texts) {
  Metadata metadata = metadata_of(status);
  metadata.times[0] = {};
  std::uint64_t hash = hash_of({reinterpret_cast<const char*>(&metadata), sizeof metadata}, 0);
  for (const auto& [name, value] : texts) hash = hash_of(value, hash_of(name, hash));
  return hash;
}

}  // namespace

std::uint64_t measure(int folder) {
  std::uint64_t bytes = 0;
  for (const std::string& name : names_in(folder)) {
    try {
      const Status status = status_of(folder, name).value_or(Status());
      if (S_ISDIR(status.st_mode)) bytes += measure(open_entry(folder, name, O_DIRECTORY).get());
      bytes += share_of_size(status);
    } catch (const std::system_error&) {
      continue;  // A pass reports what matters.
    }
  }
  return bytes;
}

Volumes volumes_in(int root) {
  Volumes volumes;
  for (const std::string& name : names_in(root))
    volumes.emplace(name, open_entry(root, name, O_DIRECTORY));
  return volumes;
}

Sender::Sender(RecordWriter& output, std::int64_t settles_in)
    : output_(output), settles_in_(settles_in) {
  checked(::getrandom(&hashing_.seed, sizeof hashing_.seed, 0), "getrandom");
}

void Sender::tell_inventory(RecordWriter& output) const {
  output.write(copy_format, hashing_.seed);
  write_inventory(output, sent_);
}

void Sender::take_inventory(RecordReader& input) {
  if (input.value<std::int64_t>() != copy_format)
    throw std::runtime_error("the standby's agent copies in another format: upgrade both hosts");
  hashing_.seed = input.value<std::uint64_t>();
  sent_ = read_inventory(input);
}

PassSummary Sender::send_pass(const Volumes& volumes, Writers writers) {
  writers_ = writers;
  began_ = now_nano();
  summary_ = {};
  // The cores are idle while the writers wait.
  hashing_.threads =
      writers == Writers::run ? 1 : std::min(std::thread::hardware_concurrency(), most_threads);
  std::erase_if(sent_.entries, [&](const auto& entry) {
    if (!volumes.contains(entry.first)) output().write(Record::remove, entry.first);
    return !volumes.contains(entry.first);
  });
  for (const auto& [name, folder] : volumes) {
    first_names_.clear();
    has_exact_times_ = has_exact_times(folder.get());
    send_opened(folder.get(), name, sent_.entries[name]);
  }
  output_.write(Record::end);
  return summary_;
}

RecordWriter& Sender::output() {
  for (; entered_ < path_.size(); ++entered_)
    output_.write(path_[entered_].first, path_[entered_].second);
  summary_.has_changes = true;
  return output_;
}

std::string Sender::path_of(const std::string& name) const {
  std::string path;
  for (const auto& [record, folder] : path_) path += folder + "/";
  return path + name;
}

/// An entry that has only got a new name is not sent again. PostgreSQL reuses its log files so.
void Sender::send_removals(int folder, const std::set<std::string>& names, Inventory& sent) {
  std::vector<std::string> gone;
  for (const auto& [name, entry] : sent.entries) {
    if (!names.contains(name)) gone.push_back(name);
  }
  if (gone.empty()) return;
  std::map<std::pair<ino_t, mode_t>, std::string> new_names;
  for (const std::string& name : names) {
    const auto status = sent.entries.contains(name) ? std::nullopt : status_of(folder, name);
    if (status && !has_more_names(*status))
      new_names[{status->st_ino, status->st_mode & S_IFMT}] = name;
  }
  for (const std::string& name : gone) {
    auto entry = sent.entries.extract(name);
    const auto renamed = new_names.extract({entry.mapped().inode, entry.mapped().type});
    if (!renamed) {
      output().write(Record::remove, name);
      continue;
    }
    output().write(Record::rename, name, renamed.mapped());
    entry.key() = renamed.mapped();
    sent.entries.insert(std::move(entry));
  }
}

void Sender::send_entries(int folder, Inventory& sent) {
  const std::set<std::string> names = names_in(folder);
  send_removals(folder, names, sent);
  const std::size_t depth = path_.size();
  for (const std::string& name : names) {
    try {
      send_entry(folder, name, sent.entries[name]);
    } catch (const std::system_error& failure) {
      const bool was_entered = entered_ > depth;
      path_.resize(depth);
      if (writers_ == Writers::stopped || was_entered || !is_of_a_change(failure))
        throw std::runtime_error(path_of(name) + ": " + failure.code().message());
      sent.entries[name] = Inventory();
      summary_.met_a_writer = summary_.has_changes = true;
    }
  }
}

bool Sender::is_as_it_was(const Status& status, const Inventory& sent) const {
  return sent.inode == status.st_ino && sent.changed == nano_of(status.st_ctim) &&
         sent.quiet >= (writers_ == Writers::frozen ? Quiet::for_seconds : Quiet::settled);
}

/// Pages are cleaned only while the writers run, so no other reading can be relied on later.
Quiet Sender::quiet_of(const Status& status) const {
  const std::int64_t seconds = (now_nano() - nano_of(status.st_ctim)) / nano_in_a_second;
  if (!has_exact_times_ || writers_ == Writers::frozen) return Quiet::no;
  if (seconds >= settles_in_) return Quiet::settled;
  return seconds >= quiet_seconds ? Quiet::for_seconds : Quiet::no;
}

/// A time in the future is left from a clock that has been set back.
void Sender::note_writer(const Status& status) {
  const std::int64_t changed = nano_of(status.st_ctim);
  summary_.met_a_writer |= changed > began_ && changed <= now_nano();
}

void Sender::send_entry(int folder, const std::string& name, Inventory& sent) {
  const auto status = status_of(folder, name);
  if (!status) throw std::system_error(ENOENT, std::generic_category());
  note_writer(*status);
  ++summary_.entries;
  summary_.size += share_of_size(*status);
  if (send_as_link(name, *status, sent)) return;
  const mode_t type = status->st_mode & S_IFMT;
  if (sent.type != type) {
    output().write(Record::remove, name);
    sent = Inventory();
  }
  const bool is_known = is_as_it_was(*status, sent), was_there = sent.type != 0;
  const std::uint64_t before = sent.metadata;
  const Quiet quiet = is_known ? sent.quiet : quiet_of(*status);
  if (type == S_IFDIR || (type == S_IFREG && !is_known)) {
    const OwnedDescriptor entry =
        open_entry(folder, name, type == S_IFDIR ? O_DIRECTORY : O_RDONLY);
    // A seek waits for a write that is under way, whose time is already set.
    if (type == S_IFREG) ::lseek(entry.get(), 0, SEEK_DATA);
    if ((status_of(entry.get()).st_mode & S_IFMT) != type)
      throw std::system_error(ENOENT, std::generic_category());
    send_opened(entry.get(), name, sent);
  } else if (!is_known) {
    send_special(folder, name, *status, sent);
  }
  sent.type = type;
  sent.inode = status->st_ino;
  sent.changed = nano_of(status->st_ctim);
  sent.quiet = quiet;
  if (has_more_names(*status))
    first_names_[{status->st_dev, status->st_ino}] = {
        path_of(name), !was_there || (type != S_IFREG && sent.metadata != before)};
}

bool Sender::send_as_link(const std::string& name, const Status& status, Inventory& sent) {
  const auto first = first_names_.find({status.st_dev, status.st_ino});
  if (!has_more_names(status) || first == first_names_.end()) return false;
  if (first->second.is_new || sent.link != first->second.path)
    output().write(Record::link, name, first->second.path);
  sent = Inventory();
  sent.link = first->second.path;
  return true;
}

void Sender::send_special(int folder, const std::string& name, const Status& status,
                          Inventory& sent) {
  std::string target(S_ISLNK(status.st_mode) ? PATH_MAX : 0, '\0');
  if (!target.empty())
    target.resize(static_cast<std::size_t>(
        checked(::readlinkat(folder, name.c_str(), target.data(), target.size()), name)));
  const std::uint64_t metadata = hash_of_metadata(status, {{"", target}});
  if (std::exchange(sent.metadata, metadata) != metadata)
    output().write(Record::special, name, metadata_of(status), target);
}

/// A folder or a regular file.
void Sender::send_opened(int entry, const std::string& name, Inventory& sent) {
  const Status status = status_of(entry);
  const ExtendedAttributes attributes = extended_attributes(entry);
  path_.emplace_back(S_ISDIR(status.st_mode) ? Record::folder : Record::file, name);
  if (S_ISDIR(status.st_mode)) {
    send_entries(entry, sent);
  } else {
    // A write to a mapped page changes the file's time only if the page was clean.
    if (writers_ == Writers::run && has_exact_times_) write_out(entry, status);
    compare_blocks(entry, status, hashing_, sent.chunks,
                   [this](off_t offset, std::string_view bytes) {
                     output().write(Record::block, offset, bytes);
                   });
  }
  if (writers_ == Writers::frozen) note_writer(status_of(entry));
  const std::uint64_t metadata = hash_of_metadata(status, attributes);
  if (std::exchange(sent.metadata, metadata) != metadata || entered_ == path_.size()) {
    output().write(Record::leave, metadata_of(status), attributes.size());
    for (const auto& [key, value] : attributes) output_.write(key, value);
    --entered_;
  }
  path_.pop_back();
}

}  // namespace dockherd::volume_sync
