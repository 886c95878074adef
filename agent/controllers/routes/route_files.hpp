// What secrets and configs mean for HTTP routes: passwords and maintenance pages. Pure.
#pragma once

#include "agent/ingress/ingress_plan.hpp"

namespace dockherd::agent {

/// The lines "USER:PASSWORD" of a secret. An error never quotes them.
Result<std::vector<std::string>> read_logins(const std::string& text);

/// The routes in the maintenance_label of a config with that page.
Result<std::vector<std::string>> read_maintenance_routes(const std::string& label,
                                                         std::string_view page);

/// Whether the user may replace the route's answers. `owner` is empty for the admins.
bool may_show_page(const RouteViews& routes, const std::string& owner, const std::string& route);

}  // namespace dockherd::agent
