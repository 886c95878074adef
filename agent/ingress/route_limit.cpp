#include "agent/ingress/route_limit.hpp"

#include <algorithm>

#include "base/host_names.hpp"

namespace dockherd::agent {

namespace {

const std::string route_limit_text =
    "a herd serves up to " + std::to_string(most_routes) + " routes; a wildcard counts as one";

}  // namespace

Result<void> check_room_for_routes(const RouteViews& served, const std::vector<std::string>& routes,
                                   bool is_admins) {
  if (served.size() + routes.size() <= most_routes) return {};
  const auto is_new = [&](const std::string& route) { return !served.contains(route); };
  const auto stays = [&](const auto& each) { return !is_admins || each.second.owner.empty(); };
  const auto total = std::ranges::count_if(routes, is_new) + std::ranges::count_if(served, stays);
  if (static_cast<std::size_t>(total) <= most_routes) return {};
  return Error(errc::bad_request,
               "the label dockherd.http has too many names: " + route_limit_text);
}

std::string why_not_served(const RouteViews& served, const model::ServedContainer& container) {
  for (const std::string& route : container.web) {
    const auto found = served.find(route);
    if (found != served.end() && found->second.owner == container.owner) continue;
    std::string why = "another user has that name";
    if (found == served.end() && served.size() >= most_routes) why = route_limit_text;
    if (model::host_of_route(route).empty() && !container.owner.empty())
      why = "a path without a host name is for admins";
    return "its route " + route.substr(0, route.size() - 1) + " is not served: " + why;
  }
  return "";
}

}  // namespace dockherd::agent
