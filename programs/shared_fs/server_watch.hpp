// A mount's lease on what it has cached, and the notices by which the server takes that back.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include "programs/shared_fs/client.hpp"

namespace dockherd::shared_fs {

/// For all threads of a mount.
class ServerWatch {
 public:
  using Clock = std::chrono::steady_clock;
  /// Is called by the watch's own thread, and must not call the server.
  using Drop = std::function<void(Notice::Kind kind, const std::string& path)>;

  ServerWatch(Client& client, Drop drop) : client_(client), drop_(std::move(drop)) {}

  /// Follows the notices for ever.
  [[noreturn]] void run();
  /// Renews the lease when half of it is over, so an idle mount holds up nobody. Returns its end,
  /// which is past when the server does not answer.
  Clock::time_point lease_end();

 private:
  void follow(int socket);
  void send(Notice::Kind kind, std::int64_t number);

  Client& client_;
  Drop drop_;
  std::mutex mutex_;
  std::condition_variable changed_;
  int socket_ = -1;
  Clock::time_point asked_{}, lease_end_{};
  bool is_asking_ = false;
};

}  // namespace dockherd::shared_fs
