// The failure detector's times follow each link's round trips.
#include <gtest/gtest.h>

#include "bus/liveness.hpp"

namespace dockherd::bus {
namespace {

using namespace std::chrono_literals;

struct MeasuredLinks {
  explicit MeasuredLinks(LivenessSettings settings = {}) : liveness(settings, NodeId(), 1) {
    for (const auto& [peer, round_trip] : {std::pair(near, 1ms), std::pair(far, 300ms)}) {
      liveness.add(peer, true, now);
      for (int count = 0; count < 5; ++count) {
        liveness.doubt(peer, now);
        liveness.answered(peer, now += round_trip);
      }
    }
  }

  std::map<NodeId, Duration> times_until_lost() {
    std::map<NodeId, Duration> times;
    liveness.doubt(near, now);
    liveness.doubt(far, now);
    for (Duration passed{}; passed < 30s; passed += 1ms) {
      liveness.tick(now + passed);
      for (const LivenessAction& action : liveness.take_actions()) {
        if (const auto* lost = std::get_if<DeclareLost>(&action)) times[lost->node] = passed;
      }
    }
    return times;
  }

  const NodeId near{{1}}, far{{2}};
  TimePoint now{100s};
  Liveness liveness;
};

TEST(LinkTimes, a_distant_host_gets_more_time_and_a_near_one_does_not) {
  MeasuredLinks links;
  const auto times = links.times_until_lost();
  EXPECT_LE(times.at(links.near), 1s);
  EXPECT_GE(times.at(links.far), 5s);
}

TEST(LinkTimes, a_configured_suspicion_gets_no_time_for_retransmissions) {
  MeasuredLinks links({.is_suspicion_configured = true});
  EXPECT_LE(links.times_until_lost().at(links.far), 3s);
}

TEST(LinkTimes, a_link_is_silent_until_its_peer_is_heard_whatever_others_say) {
  MeasuredLinks links;
  const TimePoint asked = links.now + 1s;
  links.liveness.check_link(links.near, asked);
  links.liveness.control(links.far, {LivenessControl::Kind::alive, links.near, 0}, asked + 100ms);
  EXPECT_FALSE(links.liveness.is_silent(links.near, asked + 300ms));
  EXPECT_TRUE(links.liveness.is_silent(links.near, asked + 500ms));
  links.liveness.heard(links.near, asked + 600ms);
  EXPECT_FALSE(links.liveness.is_silent(links.near, asked + 600ms));
}

}  // namespace
}  // namespace dockherd::bus
