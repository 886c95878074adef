// Counts requests by kind, status and duration. Pure.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "base/clock.hpp"

namespace dockherd::http_api {

/// What a request was.
enum class RequestKind {
  action,  ///< POST /.
  docker,  ///< Docker's API, from a client.
  agent,   ///< Docker's API, passed on by the agent that the client asked.
  own,     ///< dockherd's own paths, the greeting at / among them.
  unread,  ///< Refused before it was known what it is: broken, too slow, one connection too many.
};

/// A few additions for each request. Owner: the agent; its servers share one.
class RequestMeter {
 public:
  static constexpr std::size_t kinds = 5;
  /// Upper bounds of the buckets of duration, in seconds; one more bucket has all above.
  static constexpr std::array<double, 8> ends{0.001, 0.005, 0.025, 0.1, 0.5, 2.5, 10, 60};

  struct OfKind {
    /// By the first digit of the status; 0: it ended without an answer.
    std::array<std::uint64_t, 6> by_class{};
    std::array<std::uint64_t, ends.size() + 1> by_duration{};  ///< Not cumulative.
    double seconds = 0;                                        ///< The sum of all durations.
  };

  /// `took`: from the end of the request's head to the beginning of its answer, because an attach
  /// or a log may go on for days.
  void note(RequestKind kind, int status, Duration took);

  const OfKind& of(RequestKind kind) const { return counts_[static_cast<std::size_t>(kind)]; }

 private:
  std::array<OfKind, kinds> counts_{};
};

}  // namespace dockherd::http_api
