#include "placement/placement_reason.hpp"

#include <gmock/gmock.h>

namespace dockherd::placement {
namespace {

TEST(PlacementReason, names_the_preference_and_why_not_the_other_hosts) {
  EXPECT_EQ(placement_reason("h1", "", {}), "");
  EXPECT_EQ(placement_reason("h1", "near", {"h3: memory: full", "h1: soft", "h2: memory: full"}),
            "near; not h2, h3: memory: full");
}

TEST(PlacementReason, is_short_in_a_large_herd) {
  std::vector<std::string> refusals;
  for (int i = 100; i < 400; ++i) {
    refusals.push_back("h" + std::to_string(i) + ": reason " + std::to_string(i % 10));
  }
  const std::string text = placement_reason("h1", "", refusals);
  EXPECT_THAT(text, testing::StartsWith("not h100, h110, h120 and 27 more: reason 0; "));
  EXPECT_LT(text.size(), 200u);
}

TEST(PlacementReason, replaces_the_one_that_a_client_sends_back) {
  json body = json::parse(R"({"labels":{"dockherd.placed":"old","app":"x"}})");
  put_reason(body, "new");
  EXPECT_EQ(body, json::parse(R"({"labels":{"dockherd.placed":"new","app":"x"}})"));
  put_reason(body, "");
  EXPECT_EQ(body, json::parse(R"({"labels":{"app":"x"}})"));
}

}  // namespace
}  // namespace dockherd::placement
