#include "agent/store/disk_watcher.hpp"

#include <gtest/gtest.h>

namespace dockherd::agent {
namespace {

TEST(DiskMark, a_disk_has_lost_writes_if_a_peer_has_seen_more_or_another_disk) {
  const DiskMark at_start{"disk", 5, "agent"}, now{"disk", 9, "agent"};
  EXPECT_FALSE(has_lost_writes(at_start, now, {}));
  EXPECT_FALSE(has_lost_writes(at_start, now, {"disk", 5, "earlier agent"}));
  EXPECT_TRUE(has_lost_writes(at_start, now, {"disk", 6, "earlier agent"}));
  EXPECT_FALSE(has_lost_writes(at_start, now, now));
  EXPECT_TRUE(has_lost_writes(at_start, now, {"disk", 10, "agent"}));  // A snapshot with memory.
  EXPECT_TRUE(has_lost_writes(at_start, now, {"other disk", 1, "earlier agent"}));
  EXPECT_FALSE(has_lost_writes(at_start, {"new id", 9, "agent"}, {"disk", 6, "earlier agent"}));
}

}  // namespace
}  // namespace dockherd::agent
