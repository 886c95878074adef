#include "agent/controllers/standby/standby_plan.hpp"

#include <algorithm>

namespace dockherd::agent {

namespace {

/// So that hosts which fail one after the other are not all left with a copy.
constexpr std::size_t most_spare_standbys = 3;

}  // namespace

StandbyPlan plan_standbys(const std::vector<StandbySight>& standbys, std::size_t wanted) {
  const auto is_good = [](const StandbySight& each) {
    return each.standby.is_whole && !each.standby.is_late && !each.is_given_up &&
           !each.is_forgotten && !each.lacks_images;
  };
  const bool has_enough = std::ranges::count_if(standbys, is_good) >= static_cast<int>(wanted);
  StandbyPlan plan;
  std::size_t good = 0, working = 0, kept = 0;
  for (const StandbySight& each : standbys) {
    const bool is_surplus = has_enough && (!is_good(each) || ++good > wanted);
    if (each.is_forgotten || (is_surplus && !each.is_needed)) {
      plan.dropped.push_back(each.standby.host);
    } else if (!each.is_given_up || each.is_needed) {
      ++working;
    } else if (each.standby.is_whole) {
      ++kept;
    } else {
      plan.replaceable.push_back(each.standby.host);
    }
  }
  if (working < wanted && kept <= most_spare_standbys) plan.missing = wanted - working;
  return plan;
}

}  // namespace dockherd::agent
