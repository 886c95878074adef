// How many HTTP routes a herd serves, and why a route is not among them. Pure.
#pragma once

#include <string>
#include <vector>

#include "agent/ingress/ingress_plan.hpp"

namespace dockherd::agent {

/// Each one costs every host's HAProxy some 60 KB.
inline constexpr std::size_t most_routes = 10'000;

/// Refuses routes for which there is no room beside those that are served. An admin's take the
/// place of operators'.
Result<void> check_room_for_routes(const RouteViews& served, const std::vector<std::string>& routes,
                                   bool is_admins);

/// Empty when all routes of the container are served for its owner.
std::string why_not_served(const RouteViews& served, const model::ServedContainer& container);

}  // namespace dockherd::agent
