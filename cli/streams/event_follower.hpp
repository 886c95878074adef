// Follows the herd's events, through any host that is alive.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "cli/herd/herd_client.hpp"

namespace dockherd::cli {

/// Reads GET /herd/events. When its host dies, it continues at the next one after the last
/// event: none is missing, and none comes twice.
class EventFollower {
 public:
  using OnEvent = std::function<void(json event)>;

  /// `since`: as GET /herd/events takes it; empty: recent events, and then new ones. `types`:
  /// "image"; empty: all.
  EventFollower(HerdClient& herd, std::string since, std::string types, OnEvent on_event);
  EventFollower(const EventFollower&) = delete;
  EventFollower& operator=(const EventFollower&) = delete;

  /// Waits for events, for at most this long. Fails when the herd refuses the request, or when no
  /// host has answered for half a minute.
  Result<void> step(std::chrono::milliseconds at_most);

  /// How long nothing has come.
  std::chrono::steady_clock::duration quiet_for() const { return Clock::now() - last_came_; }

 private:
  using Clock = std::chrono::steady_clock;

  void begin();
  void take(std::string_view piece);
  Result<void> check();

  HerdClient& herd_;
  std::string since_;
  std::string types_;
  OnEvent on_event_;
  std::string unfinished_;  ///< The beginning of a line.
  std::unique_ptr<HerdTransfer> transfer_;
  bool was_let_in_ = false;
  Clock::time_point last_came_ = Clock::now();
  Clock::time_point last_answered_ = Clock::now();
};

}  // namespace dockherd::cli
