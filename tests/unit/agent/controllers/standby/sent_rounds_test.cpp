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

}  // namespace
}  // namespace dockherd::agent
