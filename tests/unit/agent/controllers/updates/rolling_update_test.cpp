#include "agent/controllers/updates/rolling_update.hpp"

#include <gtest/gtest.h>

namespace dockherd::agent {

namespace {

RollingUpdate update_with(const std::vector<std::pair<std::string, std::string>>& rows) {
  RollingUpdate update;
  for (const auto& [state, image] : rows)
    update.rows.push_back({{"state", state}, {"image", image}});
  return update;
}

TEST(RollingUpdate, has_all_dry_runs_before_the_first_update) {
  EXPECT_EQ(plan_update_step(update_with({{"planned", "a"}, {"waiting", ""}})),
            (UpdateStep{UpdateStep::Kind::dry_run, 1}));
  EXPECT_EQ(plan_update_step(update_with({{"current", "a"}, {"planned", "a"}, {"planned", "a"}})),
            (UpdateStep{UpdateStep::Kind::update, 1}));
  EXPECT_EQ(plan_update_step(update_with({{"updated", "a"}, {"failed", "a"}, {"skipped", "a"}})),
            std::nullopt);
}

TEST(RollingUpdate, skips_only_the_containers_of_an_image_that_has_failed) {
  RollingUpdate update = update_with({{"failed", "a"}, {"planned", "a"}, {"planned", "b"}});
  update.failed_images = {"a"};
  EXPECT_EQ(plan_update_step(update), (UpdateStep{UpdateStep::Kind::skip, 1}));
  update.rows[1]["state"] = "skipped";
  EXPECT_EQ(plan_update_step(update), (UpdateStep{UpdateStep::Kind::update, 2}));
  update.is_cancelled = true;
  EXPECT_EQ(plan_update_step(update), (UpdateStep{UpdateStep::Kind::skip, 2}));
}

}  // namespace

}  // namespace dockherd::agent
