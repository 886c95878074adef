// What each mount has cached, as the server knows it, and the notices that make it drop that.
#pragma once

#include <chrono>
#include <condition_variable>
#include <list>
#include <mutex>
#include <set>
#include <string>
#include <vector>
#include "programs/shared_fs/protocol.hpp"

namespace dockherd::shared_fs {

/// What a mount may cache.
using CacheKey = std::pair<Notice::Kind, std::string>;

/// For all threads of the server.
class Watchers {
 public:
  using Clock = std::chrono::steady_clock;

  /// Leases of an earlier server may hold until `first_change`.
  explicit Watchers(Clock::time_point first_change) : first_change_(first_change) {}

  /// Answers a mount's notices until its connection ends.
  void serve(int socket, std::int64_t mount);
  /// To be called before the server reads it.
  void note_read(std::int64_t mount, const CacheKey& key);
  /// To be called after a change. Returns when no mount but `changer` can use the old state.
  void outdate(std::int64_t changer, const std::vector<CacheKey>& keys);

 private:
  struct Watcher {
    int socket = -1;
    std::int64_t mount = 0, sent = 0, dropped = 0;
    Clock::time_point lease_end{};
    std::set<CacheKey> cached = {};
  };

  static void send(Watcher& watcher, Notice::Kind kind, std::int64_t number,
                   const std::string& path);

  const Clock::time_point first_change_;
  std::mutex mutex_;
  std::condition_variable dropped_;
  std::list<std::shared_ptr<Watcher>> watchers_;
};

}  // namespace dockherd::shared_fs
