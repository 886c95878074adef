#include "agent/state/list_freshness.hpp"

#include <gtest/gtest.h>

#include <random>

namespace dockherd::agent {
namespace {

using namespace std::chrono_literals;
using Ids = std::vector<std::string>;

class ListFreshnessTest : public testing::Test {
 protected:
  /// Begins a look and answers it at once. The ids that it was about, or "all".
  Ids look(const std::set<std::string>& running = {}) {
    const auto look = freshness.begin(now);
    if (!look) return {};
    answer(running);
    return look->of_all() ? Ids{"all"} : look->ids;
  }
  void answer(const std::set<std::string>& running = {}) {
    freshness.answered(now, [&running](const std::string& id) { return running.contains(id); });
  }

  ListFreshness freshness;
  TimePoint now{1h};
};

TEST_F(ListFreshnessTest, nothing_is_asked_when_nothing_has_changed) {
  EXPECT_TRUE(freshness.has(freshness.mark()));
  EXPECT_FALSE(freshness.begin(now));
  EXPECT_EQ(freshness.next(now), TimePoint::max());
}

TEST_F(ListFreshnessTest, a_change_is_looked_at_once) {
  freshness.changed("a");
  freshness.changed("a");
  EXPECT_FALSE(freshness.has(freshness.mark()));
  EXPECT_EQ(look(), Ids{"a"});
  EXPECT_TRUE(freshness.has(freshness.mark()));
  EXPECT_EQ(look(), Ids{});
}

TEST_F(ListFreshnessTest, one_question_at_a_time) {
  freshness.changed("a");
  ASSERT_TRUE(freshness.begin(now));
  freshness.changed("b");
  EXPECT_FALSE(freshness.begin(now));
  EXPECT_EQ(freshness.next(now), TimePoint::max());
  answer();
  EXPECT_EQ(look(), Ids{"b"});
}

TEST_F(ListFreshnessTest, a_change_during_a_look_needs_another) {
  freshness.changed("a");
  const auto before = freshness.mark();
  ASSERT_TRUE(freshness.begin(now));
  freshness.changed("a");
  const auto after = freshness.mark();
  answer();
  EXPECT_TRUE(freshness.has(before));
  EXPECT_FALSE(freshness.has(after));
  EXPECT_EQ(look(), Ids{"a"});
  EXPECT_TRUE(freshness.has(after));
}

TEST_F(ListFreshnessTest, many_changes_are_one_list_of_all) {
  for (int i = 0; i < 100; ++i) freshness.changed(std::to_string(i));
  EXPECT_EQ(look(), Ids{"all"});
  EXPECT_TRUE(freshness.has(freshness.mark()));
}

TEST_F(ListFreshnessTest, an_answer_is_outdated_about_what_was_made_or_removed_after_the_question) {
  freshness.all_changed();
  ASSERT_TRUE(freshness.begin(now));
  freshness.replaced("made", true);
  freshness.replaced("removed", false);
  freshness.changed("stopped");
  EXPECT_TRUE(freshness.is_outdated("made") && freshness.is_outdated("removed"));
  EXPECT_FALSE(freshness.is_outdated("stopped"));
  answer();
  EXPECT_EQ(look(), (Ids{"made", "stopped"}));
  EXPECT_FALSE(freshness.is_outdated("made"));
}

TEST_F(ListFreshnessTest, all_may_have_changed_again_during_a_list_of_all) {
  freshness.all_changed();
  ASSERT_TRUE(freshness.begin(now));
  freshness.all_changed();
  answer();
  EXPECT_TRUE(freshness.will_list_all());
  EXPECT_EQ(look(), Ids{"all"});
  EXPECT_FALSE(freshness.will_list_all());
}

TEST_F(ListFreshnessTest, a_reader_waits_for_what_came_before_it_however_often_all_changes) {
  freshness.changed("a");
  ASSERT_TRUE(freshness.begin(now));
  freshness.all_changed();
  const auto mark = freshness.mark();
  freshness.all_changed();
  answer();
  EXPECT_FALSE(freshness.has(mark));
  EXPECT_EQ(look(), Ids{"all"});
  EXPECT_TRUE(freshness.has(mark));
}

TEST_F(ListFreshnessTest, what_has_ended_is_looked_at_until_the_daemon_agrees) {
  freshness.ended("a");
  EXPECT_EQ(look({"a"}), Ids{"a"});
  EXPECT_FALSE(freshness.has(freshness.mark()));
  EXPECT_EQ(look({"a"}), Ids{});  // Not at once.
  EXPECT_GT(freshness.next(now), now);
  now = freshness.next(now);
  EXPECT_EQ(look({}), Ids{"a"});
  EXPECT_TRUE(freshness.has(freshness.mark()));
}

TEST_F(ListFreshnessTest, a_daemon_that_agrees_only_after_seconds_is_still_asked) {
  freshness.ended("a");
  for (const TimePoint begun = now; now - begun < 5s; now = freshness.next(now))
    ASSERT_EQ(look({"a"}), Ids{"a"});
  ASSERT_NE(now, TimePoint::max());
  EXPECT_TRUE(freshness.has(freshness.mark()));
  freshness.changed("a");
  EXPECT_FALSE(freshness.has(freshness.mark()));
  EXPECT_EQ(look({"a"}), Ids{"a"});
  EXPECT_TRUE(freshness.has(freshness.mark()));
  EXPECT_LE(freshness.next(now) - now, 500ms);
  now = freshness.next(now);
  EXPECT_EQ(look({}), Ids{"a"});
  EXPECT_EQ(freshness.next(now), TimePoint::max());
}

TEST_F(ListFreshnessTest, a_daemon_that_never_agrees_is_believed_in_the_end) {
  freshness.ended("a");
  const TimePoint begun = now;
  int looks = 0;
  for (; !freshness.has(freshness.mark()); ++looks) {
    ASSERT_LT(looks, 100);
    now = freshness.next(now);
    look({"a"});
  }
  EXPECT_GT(looks, 3);
  EXPECT_LT(now - begun, 1s);
  for (; freshness.next(now) != TimePoint::max(); ++looks) {
    ASSERT_LT(looks, 100);
    now = freshness.next(now);
    look({"a"});
  }
}

TEST_F(ListFreshnessTest, what_was_started_again_may_run) {
  freshness.ended("a");
  freshness.started("a");
  EXPECT_EQ(look({"a"}), Ids{"a"});
  EXPECT_TRUE(freshness.has(freshness.mark()));
}

TEST_F(ListFreshnessTest, a_failed_look_is_repeated_after_a_pause) {
  freshness.changed("a");
  ASSERT_TRUE(freshness.begin(now));
  freshness.failed(now + 100ms);
  EXPECT_FALSE(freshness.begin(now));
  EXPECT_EQ(freshness.next(now), now + 100ms);
  now += 100ms;
  EXPECT_EQ(look(), Ids{"a"});
}

/// However changes and answers fall, whoever reads waits for two answers at most, and every change
/// has been looked at when it is quiet.
TEST_F(ListFreshnessTest, in_any_order_readers_wait_for_two_answers_at_most) {
  std::mt19937 random(1);
  const auto below = [&random](int end) {
    return static_cast<int>(random() % static_cast<unsigned>(end));
  };
  struct Reader {
    ListFreshness::Mark mark;
    int answers;
  };
  std::vector<Reader> readers;
  bool under_way = false;
  for (int step = 0; step < 100'000; ++step) {
    const std::string id = std::to_string(below(60));
    switch (below(7)) {
      case 0:
        freshness.changed(id);
        break;
      case 1:
        freshness.replaced(id, below(2) == 0);
        break;
      case 2:
        if (below(20) == 0) freshness.all_changed();
        break;
      case 3:
        readers.push_back({freshness.mark(), 0});
        break;
      case 4:
        if (!under_way) under_way = freshness.begin(now).has_value();
        break;
      default:
        if (!std::exchange(under_way, false)) break;
        answer();
        for (Reader& reader : readers) ++reader.answers;
    }
    std::erase_if(readers, [this](const Reader& each) { return freshness.has(each.mark); });
    for (const Reader& each : readers) ASSERT_LT(each.answers, 2) << "at step " << step;
  }
  if (under_way) answer();
  look();
  EXPECT_TRUE(freshness.has(freshness.mark()));
}

}  // namespace
}  // namespace dockherd::agent
