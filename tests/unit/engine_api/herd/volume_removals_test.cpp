#include "engine_api/herd/volume_removals.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace dockherd::engine_api {
namespace {

TEST(VolumeRemovals, are_only_those_that_the_daemon_confirms) {
  EXPECT_THAT(volumes_removed_by("DELETE", "/v1.41/volumes/rows?force=1", 204, ""),
              testing::ElementsAre("rows"));
  EXPECT_THAT(volumes_removed_by("DELETE", "/volumes/rows", 409, ""), testing::IsEmpty());
  EXPECT_THAT(volumes_removed_by("POST", "/volumes/prune", 200, R"({"VolumesDeleted":["a","b"]})"),
              testing::ElementsAre("a", "b"));
  EXPECT_THAT(volumes_removed_by("POST", "/volumes/prune", 200, R"({"VolumesDeleted":null})"),
              testing::IsEmpty());
}

TEST(VolumeRemovals, come_from_no_other_calls) {
  EXPECT_TRUE(may_remove_volumes("POST", "/v1.41/volumes/prune"));
  EXPECT_FALSE(may_remove_volumes("POST", "/volumes/create"));
  EXPECT_FALSE(may_remove_volumes("DELETE", "/images/volumes/rows"));
}

}  // namespace
}  // namespace dockherd::engine_api
