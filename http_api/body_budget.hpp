// Limits how much memory the bodies of all requests take together. No sockets.
#pragma once

#include <cstddef>

namespace dockherd::http_api {

/// While they are answered, requests need ten times as much memory as their bodies: it has to fit
/// into what the service may use (packaging/dockherd.service).
inline constexpr std::size_t most_body_room = 64u << 20;
/// A body up to this size always has room.
inline constexpr std::size_t small_body = 64u << 10;

/// Keeps clients that send much and then nothing more from filling the memory, however
/// many they are. Must outlive all shares.
class BodyBudget {
 public:
  explicit BodyBudget(std::size_t most) : most_(most) {}

  /// The room that one body has taken. Given back when the share is destroyed.
  class Share {
   public:
    explicit Share(BodyBudget& room) : room_(room) {}
    ~Share() { room_.taken_ -= taken_; }
    Share(const Share&) = delete;
    Share& operator=(const Share&) = delete;

    /// Grows the share to `bytes` in all. False when there is no room for that.
    bool grow_to(std::size_t bytes) {
      if (bytes <= small_body || bytes <= taken_) return true;
      if (room_.taken_ - taken_ + bytes > room_.most_) return false;
      room_.taken_ += bytes - taken_;
      taken_ = bytes;
      return true;
    }

   private:
    BodyBudget& room_;
    std::size_t taken_ = 0;
  };

  std::size_t taken() const { return taken_; }

 private:
  const std::size_t most_;
  std::size_t taken_ = 0;
};

}  // namespace dockherd::http_api
