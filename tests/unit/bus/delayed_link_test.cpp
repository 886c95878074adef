#include "tests/unit/bus/membership_fixture.hpp"

namespace dockherd::bus::membership_tests {
namespace {

using testing::Contains;
using testing::Each;
using testing::StartsWith;

class DelayedLink : public MembershipTest {
 protected:
  void delay_for(Duration time) {
    for (const TimePoint end = now + time; now < end;) {
      EXPECT_THAT(run_for(200ms), Each(StartsWith("PING")));
      membership.link_delayed(node(2), now);
    }
  }
};

TEST_F(DelayedLink, does_not_count_as_silence_of_the_peer) {
  receive(node(2), agent_hello(2));
  delay_for(4s);
  EXPECT_TRUE(membership.is_ready(node(2)));
  EXPECT_THAT(run_for(3s), Contains("lost: it was silent"));
}

TEST_F(DelayedLink, does_not_keep_a_frozen_peer) {
  receive(node(2), agent_hello(2));
  for (const TimePoint end = now + 7s; now < end; run_for(200ms))
    membership.link_delayed(node(2), now);
  EXPECT_FALSE(membership.is_ready(node(2)));
}

TEST_F(DelayedLink, gives_the_peer_as_long_for_its_own_link) {
  sight(2);
  delay_for(3s);
  EXPECT_THAT(run_for(3500ms), IsEmpty());
  EXPECT_THAT(run_for(1s), Contains("disconnect"));
}

TEST_F(DelayedLink, does_not_make_two_peers_renew_their_session_in_turns) {
  have_peer();
  EXPECT_THAT(receive(node(2), hello(2)), Contains("HELLO 1"));
  delay_for(2s);
  run_for(2s);
  EXPECT_THAT(receive(node(2), hello(2)), testing::Not(Contains("HELLO 1")));
  EXPECT_THAT(run_for(900ms), IsEmpty());
}

}  // namespace
}  // namespace dockherd::bus::membership_tests
