#include "programs/shared_fs/server_watch.hpp"

#include <sys/socket.h>
#include <thread>

namespace dockherd::shared_fs {

namespace {

constexpr std::chrono::milliseconds connected_again_after{200}, longest_renewal{1'000};
/// The server may be upgraded.
constexpr std::chrono::minutes old_server_asked_after{1};

}  // namespace

void ServerWatch::send(Notice::Kind kind, std::int64_t number) {
  const Notice notice{kind, number, 0};
  if (::send(socket_, &notice, sizeof notice, MSG_NOSIGNAL | MSG_DONTWAIT) != sizeof notice)
    ::shutdown(socket_, SHUT_RDWR);
}

ServerWatch::Clock::time_point ServerWatch::lease_end() {
  std::unique_lock lock(mutex_);
  const Clock::time_point now = Clock::now();
  if (socket_ < 0 || lease_end_ - now > lease_length / 2) return lease_end_;
  if (!std::exchange(is_asking_, true)) {
    asked_ = now;
    send(Notice::Kind::lease, 0);
  }
  if (lease_end_ > now) return lease_end_;
  // A silent server has lost the connection, or the files have another home by now.
  if (!changed_.wait_until(lock, asked_ + longest_renewal, [this] { return !is_asking_; }))
    ::shutdown(socket_, SHUT_RDWR);
  return lease_end_;
}

void ServerWatch::follow(int socket) {
  const Patience keeps_waiting = [] { return true; };
  for (Notice notice{}; receive_all(socket, &notice, sizeof notice, keeps_waiting);) {
    if (notice.path_bytes < 0 || notice.path_bytes > 2 * most_path_bytes) return;
    std::string path(static_cast<std::size_t>(notice.path_bytes), ' ');
    if (!receive_all(socket, path.data(), path.size(), keeps_waiting)) return;
    if (notice.kind != Notice::Kind::lease) drop_(notice.kind, path);
    const std::scoped_lock lock(mutex_);
    if (notice.kind != Notice::Kind::lease) {
      send(Notice::Kind::dropped, notice.number);
    } else if (std::exchange(is_asking_, false)) {
      lease_end_ = asked_ + lease_length;
      changed_.notify_all();
    }
  }
}

void ServerWatch::run() {
  const auto use = [this](int socket) {
    const std::scoped_lock lock(mutex_);
    socket_ = socket;
    lease_end_ = {};
    is_asking_ = false;
    changed_.notify_all();
  };
  for (;;) {
    bool is_known = true;
    if (const OwnedDescriptor socket = client_.connect_for_notices(is_known); socket.is_open()) {
      use(socket.get());
      follow(socket.get());
      use(-1);
      drop_(Notice::Kind::everything, "");
    }
    std::this_thread::sleep_for(is_known ? connected_again_after : old_server_asked_after);
  }
}

}  // namespace dockherd::shared_fs
