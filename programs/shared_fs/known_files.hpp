// The attributes and listings that a mount has read. They hold until the server says otherwise.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <unordered_map>
#include "programs/shared_fs/server_watch.hpp"

namespace dockherd::shared_fs {

/// Calls the server for one request of the kernel.
using Ask = std::function<Reply(Call call, const std::string& path, Numbers numbers)>;

struct ListedEntry {
  std::int64_t inode = 0, mode = 0;
};
using Listing = std::map<std::string, ListedEntry, std::less<>>;

/// When something was read, and for how long it may be believed.
struct Reading {
  std::uint64_t generation = 0;
  ServerWatch::Clock::time_point until{};
};

struct Found {
  int error = 0;
  Attributes attributes{};
  Reading reading{};
};

/// For all threads of a mount.
class KnownFiles {
 public:
  explicit KnownFiles(ServerWatch& watch) : watch_(watch) {}

  /// With a `handle` the server finds an open file also under another name.
  Found attributes(const Ask& ask, const std::string& path, std::int64_t handle = 0);
  /// Returns an errno, or 0.
  int list(const Ask& ask, const std::string& path, std::shared_ptr<const Listing>& listing);

  Reading begin_reading();
  /// For how many seconds the kernel may believe it. 0 once anything has been dropped since.
  double seconds_left(const Reading& reading) const;

  void drop(Notice::Kind kind, const std::string& path);

 private:
  /// A `mode` of 0: there is no such entry.
  std::optional<Attributes> cached(const std::string& path, bool& wants_listing);
  void store(const std::string& path, const Attributes& attributes);

  ServerWatch& watch_;
  std::atomic<std::uint64_t> generation_ = 0;
  std::mutex mutex_;
  std::unordered_map<std::string, Attributes> attributes_;
  std::unordered_map<std::string, std::shared_ptr<const Listing>> listings_;
  std::unordered_map<std::string, int> misses_;  // By folder.
};

}  // namespace dockherd::shared_fs
