// What becomes of a session when the numbers of its messages have been used up, with each kind of
// peer that there is. The foreign ones are played as their libraries behave.
#include "tests/unit/bus/membership_fixture.hpp"

namespace dockherd::bus::membership_tests {
namespace {

/// How one end of a session counts.
struct Library {
  const char* name;
  std::uint32_t modulus;
  bool is_agent;
  /// A HELLO within a session: Zyre and Pyre begin a new one, to zyre.js it is a message like
  /// others.
  bool hello_begins;
  int sessions;  ///< That it counts while we say much and it little.
};

void PrintTo(const Library& library, std::ostream* out) {
  *out << library.name;
}

/// The other end.
class PlayedPeer {
 public:
  explicit PlayedPeer(const Library& library) : library_(library) {}

  void take(const Frames& frames) {
    const ZreMessage message = decode_zre(frames.front()).value();
    const bool is_hello = message.kind == ZreKind::hello;
    if (is_hello && knows_us_ && library_.hello_begins) knows_us_ = false;
    if (is_hello && !knows_us_) meet();
    if (!knows_us_) return;
    wanted_ = (wanted_ + 1) % library_.modulus;
    if (message.sequence != wanted_) {
      knows_us_ = false;
    } else if (message.kind == ZreKind::ping) {
      say(zre_message(ZreKind::ping_ok));
    } else if (message.kind == ZreKind::whisper) {
      heard.push_back(std::stoi(frames.at(1)));
    }
  }

  void say(ZreMessage message) {
    sent_ = (sent_ + 1) % library_.modulus;
    message.sequence = static_cast<std::uint16_t>(sent_);
    said.push_back(std::move(message));
  }

  std::vector<int> heard;
  std::vector<ZreMessage> said;  ///< That the test has to bring to us.
  int sessions = 0;

 private:
  void meet() {
    ++sessions;
    knows_us_ = true;
    wanted_ = sent_ = 0;
    ZreMessage hello = zre_message(ZreKind::hello);
    hello.endpoint = endpoint_of(2);
    hello.groups = {"theirs"};
    if (library_.is_agent) {
      hello.headers = {{std::string(header_version), "1"}, {std::string(header_herd), "h"}};
    }
    say(std::move(hello));
  }

  Library library_;
  bool knows_us_ = false;
  std::uint32_t wanted_ = 0;
  std::uint32_t sent_ = 0;
};

class SequenceNumbers : public MembershipTest, public testing::WithParamInterface<Library> {
 protected:
  /// Until neither has anything to say.
  void talk() {
    for (auto actions = membership.take_actions(); !actions.empty() || !peer.said.empty();
         actions = membership.take_actions()) {
      for (const MembershipAction& action : actions) {
        if (const auto* sent = std::get_if<Send>(&action)) peer.take(sent->frames);
        if (std::holds_alternative<PeerLost>(action)) ++losses;
      }
      for (const ZreMessage& message : std::exchange(peer.said, {})) {
        membership.message(node(2), {encode_zre(message), "{}"}, now);
      }
    }
  }

  void expect_all_heard(int count) {
    ASSERT_EQ(peer.heard.size(), static_cast<std::size_t>(count));
    EXPECT_TRUE(std::is_sorted(peer.heard.begin(), peer.heard.end()));
    EXPECT_EQ(losses, 0);
    EXPECT_TRUE(membership.addresses().is_member("theirs", node(2)));
  }

  PlayedPeer peer{GetParam()};
  int losses = 0;
};

constexpr int more_than_three_rounds = 200'000;

TEST_P(SequenceNumbers, of_ours_that_are_used_up_lose_no_message) {
  membership.sighting(node(2), endpoint_of(2), now);
  talk();
  for (int i = 0; i < more_than_three_rounds; ++i) {
    ASSERT_TRUE(membership.whisper(node(2), std::to_string(i)));
    talk();
  }
  expect_all_heard(more_than_three_rounds);
  EXPECT_EQ(peer.sessions, GetParam().sessions);
}

TEST_P(SequenceNumbers, lose_no_message_of_a_burst_either) {
  membership.sighting(node(2), endpoint_of(2), now);
  talk();
  for (int i = 0; i < more_than_three_rounds; ++i) {
    ASSERT_TRUE(membership.whisper(node(2), std::to_string(i)));
  }
  talk();
  expect_all_heard(more_than_three_rounds);
}

/// Whose numbers were used up first has shown how it counts: its session goes on for ever.
TEST_P(SequenceNumbers, of_a_peer_that_says_more_than_we_do_tell_how_it_counts) {
  membership.sighting(node(2), endpoint_of(2), now);
  talk();
  for (int i = 0; i < more_than_three_rounds; ++i) {
    peer.say(zre_message(ZreKind::whisper));
    peer.say(zre_message(ZreKind::whisper));
    ASSERT_TRUE(membership.whisper(node(2), std::to_string(i)));
    talk();
  }
  expect_all_heard(more_than_three_rounds);
  EXPECT_EQ(peer.sessions, 1);
}

INSTANTIATE_TEST_SUITE_P(Peers, SequenceNumbers,
                         testing::Values(Library{"agent", 65'536, true, true, 1},
                                         Library{"zyre", 65'536, false, true, 2},
                                         Library{"pyre", 65'535, false, true, 4},
                                         Library{"zyre_js", 65'535, false, false, 4}),
                         [](const auto& info) { return std::string(info.param.name); });

TEST_F(MembershipTest, a_silence_is_used_to_count_again) {
  have_peer();
  for (int i = 2; i < 60'000; ++i) membership.whisper(node(2), "x");
  taken();
  EXPECT_THAT(run_for(6s), testing::Contains("HELLO 1"));
  EXPECT_TRUE(membership.is_ready(node(2)));
}

TEST_F(MembershipTest, status_and_groups_of_the_hello_in_between_are_those_of_now) {
  have_peer();
  for (int i = 2; i < 65'534; ++i) membership.whisper(node(2), "x");
  taken();
  membership.join("new");
  const auto actions = membership.take_actions();
  ASSERT_EQ(actions.size(), 3U);
  const auto hello = decode_zre(std::get<Send>(actions[2]).frames.front());
  EXPECT_EQ(hello->kind, ZreKind::hello);
  EXPECT_EQ(hello->status, 1) << "Zyre ends at a status that it does not expect next";
  EXPECT_THAT(hello->groups, ElementsAre("new"));
}

}  // namespace
}  // namespace dockherd::bus::membership_tests
