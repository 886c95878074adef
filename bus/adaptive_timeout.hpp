// How much longer than configured to wait for an answer on a slow link, or while processors are
// busy, here or on the peers' hosts. Pure, header only.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>

#include "base/clock.hpp"
#include "bus/peer_info.hpp"

namespace dockherd::bus {

/// The longest time until an agent that has fallen silent is lost.
inline Duration longest_silence(const LivenessSettings& times) {
  return times.probe_period + 3 * times.probe_timeout + times.suspicion;
}

/// After a stall, a process gets this long to read what was sent to it meanwhile.
inline constexpr std::chrono::milliseconds reading_time{50};

inline constexpr std::chrono::seconds round_trip_lifetime{10};

/// Learns from what this node can measure itself: how late its own deadlines are handled,
/// and how long peers take to answer. A single stall, or a single frozen peer, changes
/// nothing; on a quiet machine the configured times apply.
class AdaptiveTimeout {
 public:
  /// A deadline of ours was handled this much too late.
  void note_lateness(Duration late) { lateness_.add(late); }
  void note_round_trip(Duration measured) { round_trips_.add(measured); }

  /// Whether `late` means that this process did not run for a while, and is not just as late as
  /// always. Then everything that it waits for gets that much more time, however often this
  /// happens.
  bool is_stall(Duration late) const { return late >= stall + lateness_.middle(); }

  /// To be added to every timeout for an answer from a peer, going by the latest answers of all.
  Duration extra() const { return extra_for(round_trips_.middle()); }

  /// The same for one link. An old measurement may predate today's load, so it can only add time.
  Duration extra(const RoundTrips& link, TimePoint now) const {
    if (const auto recent = link.usual(now - round_trip_lifetime)) return extra_for(*recent);
    return std::max(extra(), extra_for(link.usual().value_or(Duration())));
  }

 private:
  /// The median of the last few values.
  class LastFew {
   public:
    void add(Duration value) { last_[count_++ % last_.size()] = value; }
    Duration middle() const {
      if (count_ < last_.size()) return Duration::zero();
      auto sorted = last_;
      std::nth_element(sorted.begin(), sorted.begin() + sorted.size() / 2, sorted.end());
      return sorted[sorted.size() / 2];
    }

   private:
    std::array<Duration, 5> last_{};
    std::size_t count_ = 0;
  };

  static Duration beyond(Duration value, Duration usual) {
    return value > usual ? value - usual : Duration::zero();
  }

  Duration extra_for(Duration round_trip) const {
    const Duration ways = std::max(beyond(turns * lateness_.middle(), turns * quiet_lateness),
                                   beyond(spread * round_trip, spread * quiet_trip));
    return std::min<Duration>(ways, most);
  }

  /// How often a request and its reply have to wait for a processor: each of them passes two
  /// threads at each end, the event loop's and the one that sends and receives.
  static constexpr int turns = 8;
  /// Some answers take this many times as long as the usual one.
  static constexpr int spread = 4;
  static constexpr std::chrono::milliseconds stall{100};
  static constexpr std::chrono::milliseconds quiet_lateness{25};
  static constexpr std::chrono::milliseconds quiet_trip{50};
  static constexpr std::chrono::seconds most{15};

  LastFew lateness_;
  LastFew round_trips_;
};

}  // namespace dockherd::bus
