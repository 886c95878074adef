#include "programs/shared_fs/watchers.hpp"

#include <sys/socket.h>
#include <thread>

namespace dockherd::shared_fs {

namespace {

constexpr std::size_t most_keys_of_a_mount = 200'000;
/// The mount's kernel counts a lease from a moment later than the mount does.
constexpr std::chrono::milliseconds lease_margin{100};

}  // namespace

/// A mount that does not read loses its connection, and with that all that it has cached.
void Watchers::send(Watcher& watcher, Notice::Kind kind, std::int64_t number,
                    const std::string& path) {
  if (watcher.socket < 0) return;
  const std::string bytes = bytes_of(Notice{kind, number, std::ssize(path)}) + path;
  if (::send(watcher.socket, bytes.data(), bytes.size(), MSG_NOSIGNAL | MSG_DONTWAIT) !=
      std::ssize(bytes))
    ::shutdown(std::exchange(watcher.socket, -1), SHUT_RDWR);
}

void Watchers::serve(int socket, std::int64_t mount) {
  const auto watcher = std::make_shared<Watcher>(Watcher{socket, mount});
  std::unique_lock lock(mutex_);
  watchers_.push_front(watcher);
  lock.unlock();
  for (Notice notice{}; receive_all(socket, &notice, sizeof notice, [] { return true; });) {
    const std::scoped_lock answering(mutex_);
    if (notice.kind == Notice::Kind::lease) {
      watcher->lease_end = Clock::now() + lease_length + lease_margin;
      send(*watcher, notice.kind, notice.number, "");
    } else {
      watcher->dropped = notice.number;
      dropped_.notify_all();
    }
  }
  lock.lock();
  watcher->socket = -1;
  const Clock::time_point lease_end = watcher->lease_end;
  lock.unlock();
  std::this_thread::sleep_until(lease_end);
  lock.lock();
  watchers_.remove(watcher);
}

void Watchers::note_read(std::int64_t mount, const CacheKey& key) {
  const std::scoped_lock lock(mutex_);
  for (const auto& watcher : watchers_) {
    if (watcher->mount != mount) continue;
    if (watcher->cached.size() >= most_keys_of_a_mount) {
      watcher->cached.clear();
      send(*watcher, Notice::Kind::everything, ++watcher->sent, "");
    }
    watcher->cached.insert(key);
  }
}

void Watchers::outdate(std::int64_t changer, const std::vector<CacheKey>& keys) {
  struct Awaited {
    std::shared_ptr<Watcher> watcher;
    std::int64_t notice;
    Clock::time_point lease_end;
  };
  std::this_thread::sleep_until(first_change_);
  std::vector<Awaited> awaited;
  std::unique_lock lock(mutex_);
  for (const auto& watcher : watchers_) {
    if (watcher->mount == changer) continue;
    for (const auto& key : keys) {
      const bool is_all = key.first == Notice::Kind::everything && !watcher->cached.empty();
      if (is_all) watcher->cached.clear();
      if (is_all || watcher->cached.erase(key) > 0)
        send(*watcher, key.first, ++watcher->sent, key.second);
    }
    // Also for the notice of an earlier change, which may have been about the same.
    if (watcher->dropped < watcher->sent)
      awaited.push_back({watcher, watcher->sent, watcher->lease_end});
  }
  for (const Awaited& each : awaited)
    dropped_.wait_until(lock, each.lease_end,
                        [&each] { return each.watcher->dropped >= each.notice; });
}

}  // namespace dockherd::shared_fs
