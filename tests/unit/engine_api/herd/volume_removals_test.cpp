#include "engine_api/herd/volume_removals.hpp"

#include <gtest/gtest.h>

namespace dockherd::engine_api {
namespace {

TEST(VolumeRemovals, an_order_covers_its_volume_until_shortly_after_its_answer) {
  VolumeRemovals removals;
  const TimePoint start, answered = start + std::chrono::minutes(1);
  EXPECT_FALSE(removals.begin("GET", "/volumes/rows", start));
  EXPECT_FALSE(removals.begin("POST", "/containers/prune", start));
  const auto order = removals.begin("DELETE", "/v1.41/volumes/rows?force=1", start);
  EXPECT_TRUE(removals.was_ordered("rows", answered));
  EXPECT_FALSE(removals.was_ordered("other", answered));
  removals.end(order, answered);
  EXPECT_TRUE(removals.was_ordered("rows", answered + std::chrono::seconds(1)));
  EXPECT_FALSE(removals.was_ordered("rows", answered + std::chrono::seconds(10)));
  removals.begin("POST", "/volumes/prune", answered);
  EXPECT_TRUE(removals.was_ordered("other", answered));
}

}  // namespace
}  // namespace dockherd::engine_api
