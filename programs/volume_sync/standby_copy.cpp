#include "programs/volume_sync/standby_copy.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/statvfs.h>
#include <algorithm>
#include <memory>
#include <vector>

#include "base/split.hpp"
#include "programs/volume_sync/receiver.hpp"
#include "programs/volume_sync/sender.hpp"

namespace dockherd::volume_sync {

namespace {

/// A file of a few bytes takes a block on the disk, and about a thirtieth of that in the journal.
constexpr off_t spare_bytes = 16 << 20, small_file_factor = 32, most_for_small_files = 256 << 20;
constexpr const char* progress_file = "progress";

/// With a large buffer: most records are smaller than two blocks of the disk.
class JournalFile {
 public:
  JournalFile(OwnedDescriptor file, const char* mode)
      : stream_(::fdopen(file.get(), mode), std::fclose) {
    if (stream_ == nullptr) checked(-1, "the journal");
    file.release();
    std::setvbuf(get(), buffer_.data(), _IOFBF, buffer_.size());
  }

  std::FILE* get() const { return stream_.get(); }

 private:
  std::vector<char> buffer_ = std::vector<char>(256u << 10);
  std::unique_ptr<std::FILE, int (*)(std::FILE*)> stream_;
};

off_t size_of(int folder, const std::string& name) {
  return status_of(folder, name).value_or(Status()).st_size;
}

std::set<std::int64_t> passes_in(int journal) {
  std::set<std::int64_t> passes;
  for (const std::string& name : names_in(journal)) passes.insert(digits_of(name));
  return passes;
}

}  // namespace

std::string CopyState::text() const {
  std::string words = "volumes=" + volumes;
  for (const auto& [name, number] : {std::pair("format", copy_format),
                                     {"epoch", epoch},
                                     {"moment", moment},
                                     {"taken", taken},
                                     {"size", size},
                                     {"last_pass", last_pass},
                                     {"is_closed", is_closed ? 1 : 0}})
    words.append(" ").append(name).append("=").append(std::to_string(number));
  return words;
}

StandbyCopy::StandbyCopy(const std::string& folder)
    : folder_(open_entry(AT_FDCWD, folder, O_DIRECTORY)),
      volumes_(enter_folder(folder_.get(), "volumes")),
      journal_(enter_folder(folder_.get(), "journal")),
      state_(read_state()) {}

CopyState StandbyCopy::read_state() const {
  const std::string text = read_file(folder_.get(), "state");
  if (text.empty()) return {};
  std::map<std::string_view, std::string_view> values;
  for (const std::string_view word : split_at(text, " \n")) values.insert(halves_of(word, '='));
  if (digits_of(values["format"]) != copy_format)
    throw std::runtime_error("the copy is in another format: upgrade this host's agent");
  return {digits_of(values["epoch"]),     digits_of(values["moment"]),
          digits_of(values["taken"]),     digits_of(values["size"]),
          digits_of(values["last_pass"]), std::string(values["volumes"]),
          values["is_closed"] == "1"};
}

void StandbyCopy::write_state(CopyState state) {
  replace_file(folder_.get(), "state", state.text() + "\n");
  state_ = std::move(state);
}

/// Only the first pass in the journal may have been applied in part.
void StandbyCopy::apply_journal() {
  for (const std::int64_t pass : passes_in(journal_.get())) {
    if (pass > state_.last_pass) break;
    const std::string name = std::to_string(pass);
    const JournalFile stream(open_entry(journal_.get(), name, O_RDONLY), "r");
    RecordReader input(stream.get());
    receive_pass(input, volumes_.get());
    remove_entry(journal_.get(), name);
    checked(::fsync(journal_.get()), "the journal");
  }
}

void StandbyCopy::drop_round() {
  for (const std::int64_t pass : passes_in(journal_.get())) {
    if (pass > state_.last_pass) remove_entry(journal_.get(), std::to_string(pass));
  }
  passes_.clear();
}

void StandbyCopy::hold() {
  checked(::flock(volumes_.get(), LOCK_EX), "locking the copy");
  state_ = read_state();
  apply_journal();
}

void StandbyCopy::close() {
  drop_round();
  hold();
  CopyState closed = state_;
  closed.is_closed = true;
  if (!state_.is_closed) write_state(std::move(closed));
}

void StandbyCopy::begin_rounds(RecordWriter& inventory) {
  if (state_.is_closed) throw std::runtime_error("the copy has been taken into use");
  drop_round();
  hold();
  ::flock(volumes_.get(), LOCK_UN);
  if (state_.moment == 0) {
    // The sender relies on the files that an interrupted first round has left.
    progress_ = size_of(folder_.get(), progress_file);
    note_progress();
  }
  RecordWriter nowhere(nullptr);
  Sender reader(nowhere, 0);
  reader.send_pass(volumes_in(volumes_.get()), Writers::stopped);
  reader.tell_inventory(inventory);
}

/// Appends a byte to a file, whose size then shows whether a rollback has undone any of the work.
void StandbyCopy::note_progress() {
  const OwnedDescriptor file =
      open_entry(folder_.get(), progress_file, O_WRONLY | O_CREAT | O_APPEND);
  progress_ += checked(::write(file.get(), ".", 1), "the round");
}

/// Before the first round is whole there is nothing to protect, and no journal.
void StandbyCopy::receive(std::FILE* input) {
  if (state_.moment == 0) {
    RecordReader reader(input);
    return receive_pass(reader, volumes_.get(), [this] { note_progress(); });
  }
  try {
    const std::string name = std::to_string(state_.last_pass + std::ssize(passes_) + 1);
    const JournalFile stream(open_entry(journal_.get(), name, O_WRONLY | O_CREAT | O_TRUNC), "w");
    RecordReader(input, stream.get()).skip_pass();
    checked(std::fflush(stream.get()), "the journal");
    const off_t size = std::ftell(stream.get());
    if (size == sizeof(Record)) return remove_entry(journal_.get(), name);  // Nothing has changed.
    passes_[name] = size;
    checked(::fsync(::fileno(stream.get())), "the journal");
    check_room();
  } catch (const std::exception&) {
    drop_round();  // The disk may be full.
    throw;
  }
}

/// A round that is committed must not fail while it is applied.
void StandbyCopy::check_room() const {
  off_t journal = 0;
  for (const std::string& name : names_in(journal_.get())) journal += size_of(journal_.get(), name);
  struct statvfs disk{};
  checked(::fstatvfs(folder_.get(), &disk), "statvfs");
  const off_t needed =
      spare_bytes + journal + std::min(journal * small_file_factor, most_for_small_files);
  if (disk.f_bavail * disk.f_frsize < static_cast<std::uint64_t>(needed))
    throw std::system_error(ENOSPC, std::generic_category(), "the round");
}

/// A round has only the changes since the round before. Applied to older files, it would leave a
/// damaged copy that counts as current. After this failure, the next sender compares all files.
void StandbyCopy::check_not_rolled_back() const {
  const bool has_all_passes = std::ranges::all_of(passes_, [this](const auto& pass) {
    return size_of(journal_.get(), pass.first) == pass.second;
  });
  const bool has_all_progress =
      progress_ == 0 || size_of(folder_.get(), progress_file) == progress_;
  if (!has_all_passes || !has_all_progress || read_state() != state_)
    throw std::runtime_error("the copy was rolled back, as when a disk snapshot is restored");
}

void StandbyCopy::commit(CopyState round) {
  // An earlier receiver may have ended before it had synced the first passes.
  if (state_.moment == 0) checked(::syncfs(volumes_.get()), "syncing");
  if (!passes_.empty()) checked(::fsync(journal_.get()), "the journal");
  check_not_rolled_back();
  round.last_pass = state_.last_pass + std::ssize(passes_);
  passes_.clear();
  write_state(std::move(round));
  if (std::exchange(progress_, 0) > 0) remove_entry(folder_.get(), progress_file);
  if (::flock(volumes_.get(), LOCK_EX | LOCK_NB) < 0) return;  // A backup reads the copy.
  apply_journal();
  ::flock(volumes_.get(), LOCK_UN);
}

}  // namespace dockherd::volume_sync
