#include "agent/controllers/standby/sent_rounds.hpp"

#include <gtest/gtest.h>

namespace dockherd::agent {
namespace {

TEST(RoundsNote, is_older_than_a_copy_with_a_round_that_it_has_not_sent) {
  const RoundsNote sent{2, 100, {{"b", 150}, {"c", 900}}};
  EXPECT_FALSE(sent.is_older_than("b", {2, 150}));
  EXPECT_TRUE(sent.is_older_than("b", {2, 151}));
  EXPECT_FALSE(sent.is_older_than("b", {1, 999}));  // Of an earlier primary.
  EXPECT_FALSE(sent.is_older_than("d", {2, 99}));   // Sent by an earlier release.
  EXPECT_TRUE(sent.is_older_than("d", {2, 101}));   // Chosen after the snapshot.
}

TEST(RoundsNote, follows_the_volumes_when_only_one_of_two_disks_was_restored) {
  const auto is_outdated = [](const RoundsNote::Stamps& found, std::int64_t copy) {
    RoundsNote sent{2, 100, {{"b", 500}}, {{"rows", 500}, {"wal", 500}}};
    sent.correct(found);
    return sent.is_older_than("b", {2, copy});
  };
  EXPECT_FALSE(is_outdated({{"rows", 500}, {"new", 7}}, 500));
  EXPECT_TRUE(is_outdated({{"rows", 0}}, 500));  // From before its first stamp.
  EXPECT_TRUE(is_outdated({{"rows", 300}, {"wal", 700}}, 500));
  EXPECT_FALSE(is_outdated({{"rows", 700}, {"wal", 700}}, 700));
}

}  // namespace
}  // namespace dockherd::agent
