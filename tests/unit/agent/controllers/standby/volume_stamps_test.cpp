#include "agent/controllers/standby/volume_stamps.hpp"

#include <gtest/gtest.h>

namespace dockherd::agent {
namespace {

bool is_newer_than(const GroupStamps& stamps, const std::string& standby, CopyMoment moment,
                   std::set<std::string> volumes = {"rows", "wal"}) {
  const KnownCopies copies{{standby, {moment, std::move(volumes)}}};
  return standby_with_newer_copy(copies, stamps, 2) == standby;
}

TEST(VolumeStamps, are_read_from_the_answer_of_the_carrier) {
  const auto stamps = VolumeStamps::from_answer(
      {{"mark", "abc-2"}, {"stamp", "100"}, {"stamp-db-1.example", "900"}, {"stamp-b", "150"}});
  EXPECT_EQ(stamps.initial, 100);
  EXPECT_EQ(stamps.sent, (decltype(stamps.sent){{"b", 150}, {"db-1.example", 900}}));
  EXPECT_EQ(stamps.latest(), 900);
}

TEST(VolumeStamps, each_copy_is_compared_with_its_own_stamp) {
  const GroupStamps stamps{{"rows", {100, {{"b", 150}, {"c", 900}}}}};
  EXPECT_FALSE(is_newer_than(stamps, "b", {2, 150}));
  EXPECT_TRUE(is_newer_than(stamps, "b", {2, 151}));
  EXPECT_FALSE(is_newer_than(stamps, "b", {1, 999}));  // Sent by an earlier primary.
  EXPECT_FALSE(is_newer_than(stamps, "d", {2, 100}));  // Sent by an earlier release.
  EXPECT_TRUE(is_newer_than(stamps, "d", {2, 101}));   // Chosen after the snapshot.
}

TEST(VolumeStamps, the_initial_stamp_outranks_one_from_before_a_downgrade) {
  EXPECT_FALSE(is_newer_than({{"rows", {500, {{"b", 150}}}}}, "b", {2, 400}));
}

TEST(VolumeStamps, a_volume_without_stamps_is_older_than_any_round_of_its_epoch) {
  const GroupStamps stamps{{"rows", {}}};
  EXPECT_FALSE(is_newer_than(stamps, "b", {}));
  EXPECT_FALSE(is_newer_than(stamps, "b", {2, handed_over_moment}));
  EXPECT_TRUE(is_newer_than(stamps, "b", {2, handed_over_moment + 1}));
}

TEST(VolumeStamps, one_old_volume_is_enough_if_the_copy_has_it) {
  const GroupStamps stamps{{"rows", {0, {{"b", 700}}}}, {"wal", {0, {{"b", 300}}}}};
  EXPECT_TRUE(is_newer_than(stamps, "b", {2, 700}));
  EXPECT_FALSE(is_newer_than(stamps, "b", {2, 700}, {"rows"}));
}

}  // namespace
}  // namespace dockherd::agent
