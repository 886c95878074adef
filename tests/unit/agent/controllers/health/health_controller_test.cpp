#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/controllers/health/health_controller.hpp"

namespace dockherd::agent {

namespace {

/// The seconds until something is done; 0: nothing within the limit.
int seconds_to_remedy(RemedyHistory& history, const MonitoredContainer& container, TimePoint& now,
                      std::string& done, int limit = 1'000) {
  for (int seconds = 0; seconds < limit; ++seconds, now += std::chrono::seconds(1)) {
    const placement::Remedy remedy = history.due(container, now);
    if (remedy == placement::Remedy::ignore) continue;
    history.done(remedy);
    done += remedy == placement::Remedy::move ? 'M' : 'r';
    return seconds;
  }
  return 0;
}

TEST(Treatments, pauses_grow_and_moves_become_rare_until_it_is_well_for_long) {
  RemedyHistory history;
  MonitoredContainer ill, well;
  ill.is_unhealthy = well.is_healthy = true;
  ill.policy.remedy = well.policy.remedy = placement::Remedy::move;
  TimePoint now;
  std::string done;
  for (const int pause : {2, 4, 8, 8, 16, 32, 64, 128, 256, 300, 300})
    EXPECT_EQ(seconds_to_remedy(history, ill, now, done), pause);
  EXPECT_EQ(done, "rrMrrrrrrMr");
  EXPECT_EQ(seconds_to_remedy(history, well, now, done, 60), 0);
  EXPECT_EQ(seconds_to_remedy(history, ill, now, done), 300);
  EXPECT_EQ(seconds_to_remedy(history, well, now, done), 0);
  EXPECT_EQ(seconds_to_remedy(history, ill, now, done), 2);
}

}  // namespace

}  // namespace dockherd::agent
