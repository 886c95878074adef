#include "engine_api/system/usage_by_type.hpp"

#include <gtest/gtest.h>

#include "base/json_reader.hpp"

namespace dockherd::engine_api {

namespace {

constexpr std::string_view usage_in_lists = R"({"LayersSize":70,
  "Images":[{"Containers":1,"Size":50,"SharedSize":10},{"Containers":0,"Size":30,"SharedSize":10}],
  "Volumes":[{"UsageData":{"RefCount":0,"Size":5}},{"UsageData":{"RefCount":2,"Size":-1}}]})";

TEST(UsageByType, counts_the_lists_that_were_asked_for) {
  const json usage = json::parse(with_usage_by_type(usage_in_lists, false));
  EXPECT_EQ(usage["ImageUsage"],
            json({{"TotalCount", 2}, {"ActiveCount", 1}, {"TotalSize", 70}, {"Reclaimable", 20}}));
  EXPECT_EQ(usage["VolumeUsage"],
            json({{"TotalCount", 2}, {"ActiveCount", 1}, {"TotalSize", 5}, {"Reclaimable", 5}}));
  EXPECT_TRUE(usage.contains("Images"));
  EXPECT_FALSE(usage.contains("ContainerUsage"));
}

TEST(UsageByType, has_the_items_in_place_of_the_lists_when_verbose) {
  const json usage = json::parse(with_usage_by_type(usage_in_lists, true));
  EXPECT_EQ(usage["VolumeUsage"]["Items"].size(), 2u);
  EXPECT_FALSE(usage.contains("Volumes"));
}

}  // namespace

}  // namespace dockherd::engine_api
