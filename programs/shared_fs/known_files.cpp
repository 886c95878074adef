#include "programs/shared_fs/known_files.hpp"

#include <dirent.h>
#include <sys/stat.h>

namespace dockherd::shared_fs {

namespace {

constexpr std::size_t most_cached = 200'000;
/// Who looks at so many entries of a small folder, as git does, will look at the others, too.
constexpr int misses_before_listing = 3;
constexpr std::int64_t small_folder_bytes = 64 << 10;

/// The server tells of changes by path, and does not know a file's other names.
bool has_more_names(const Attributes& attributes) {
  return !S_ISDIR(static_cast<mode_t>(attributes.mode)) && attributes.links > 1;
}

Attributes attributes_in(std::string_view bytes) {
  Attributes attributes{};
  bytes.copy(reinterpret_cast<char*>(&attributes), sizeof attributes);
  return attributes;
}

}  // namespace

Reading KnownFiles::begin_reading() {
  watch_.lease_end();  // A renewal may bring notices first.
  // In this order, so that a lease of a connection that has ended never has a later generation.
  const std::uint64_t generation = generation_;
  return {generation, watch_.lease_end()};
}

double KnownFiles::seconds_left(const Reading& reading) const {
  const std::chrono::duration<double> left = reading.until - ServerWatch::Clock::now();
  return reading.generation == generation_ ? std::max(left.count(), 0.0) : 0;
}

void KnownFiles::drop(Notice::Kind kind, const std::string& path) {
  const std::scoped_lock lock(mutex_);
  ++generation_;
  if (kind == Notice::Kind::attributes) {
    attributes_.erase(path);
    misses_.erase(parent_of(path));
  } else if (kind == Notice::Kind::listing) {
    listings_.erase(path);
  } else {
    attributes_.clear();
    listings_.clear();
    misses_.clear();
  }
}

void KnownFiles::store(const std::string& path, const Attributes& attributes) {
  if (attributes_.size() >= most_cached) {
    attributes_.clear();
    listings_.clear();
    misses_.clear();
  }
  if (!has_more_names(attributes)) attributes_[path] = attributes;
}

std::optional<Attributes> KnownFiles::cached(const std::string& path, bool& wants_listing) {
  const std::scoped_lock lock(mutex_);
  if (const auto known = attributes_.find(path); known != attributes_.end()) return known->second;
  const std::string folder = parent_of(path);
  if (const auto listing = listings_.find(folder); listing != listings_.end()) {
    const bool is_missing =
        path != "/" && !listing->second->contains(path.substr(path.rfind('/') + 1));
    return is_missing ? std::optional(Attributes()) : std::nullopt;
  }
  const auto above = attributes_.find(folder);
  wants_listing = above != attributes_.end() && above->second.size <= small_folder_bytes &&
                  ++misses_[folder] == misses_before_listing;
  return std::nullopt;
}

Found KnownFiles::attributes(const Ask& ask, const std::string& path, std::int64_t handle) {
  Found found{0, {}, begin_reading()};
  bool wants_listing = false;
  auto known =
      seconds_left(found.reading) > 0 && handle == 0 ? cached(path, wants_listing) : std::nullopt;
  if (std::shared_ptr<const Listing> listing;
      wants_listing && list(ask, parent_of(path), listing) == 0)
    known = cached(path, wants_listing);
  if (!known) {
    const Reply reply = ask(Call::attributes, path, {handle});
    if (reply.result < 0 && reply.result != -ENOENT) return {static_cast<int>(-reply.result)};
    known = attributes_in(reply.data);
    if (reply.result > 0) found.reading = {};
    const std::scoped_lock lock(mutex_);
    if (seconds_left(found.reading) > 0) store(path, *known);
  }
  found.error = known->mode == 0 ? ENOENT : 0;
  found.attributes = *known;
  if (has_more_names(*known)) found.reading = {};
  return found;
}

int KnownFiles::list(const Ask& ask, const std::string& path,
                     std::shared_ptr<const Listing>& listing) {
  const Reading reading = begin_reading();
  bool is_whole = seconds_left(reading) > 0;
  if (const std::scoped_lock lock(mutex_); is_whole && listings_.contains(path)) {
    listing = listings_[path];
    return 0;
  }
  Reply reply = ask(is_whole ? Call::list_with_attributes : Call::list, path, {});
  if (is_whole && (reply.result == -EOVERFLOW || reply.result == -ENOSYS)) {
    is_whole = false;
    reply = ask(Call::list, path, {});
  }
  if (reply.result < 0) return static_cast<int>(-reply.result);
  const auto entries = std::make_shared<Listing>();
  const std::scoped_lock lock(mutex_);
  const bool is_kept = is_whole && seconds_left(reading) > 0;
  const std::size_t before_name = is_whole ? sizeof(Attributes) : 1;
  for (std::string_view rest = reply.data; rest.size() > before_name;) {
    const std::string name(rest.substr(before_name, rest.find('\0', before_name) - before_name));
    const Attributes attributes = is_whole ? attributes_in(rest) : Attributes();
    (*entries)[name] = is_whole ? ListedEntry{attributes.inode, attributes.mode}
                                : ListedEntry{UINT32_MAX, DTTOIF(rest.front() & 15)};
    if (is_kept && name != "." && name != "..") store(path_in(path, name), attributes);
    rest.remove_prefix(std::min(before_name + name.size() + 1, rest.size()));
  }
  listing = entries;
  if (is_kept) listings_[path] = listing;
  return 0;
}

}  // namespace dockherd::shared_fs
