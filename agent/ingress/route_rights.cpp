#include "agent/ingress/route_rights.hpp"

#include <algorithm>

#include "base/host_names.hpp"
#include "base/json_path.hpp"
#include "base/text.hpp"
#include "model/served_container.hpp"

namespace dockherd::agent {

namespace {

std::set<std::string> domains_of(const Herd& herd, const std::string& owner) {
  const trust::User* const user = herd.users == nullptr ? nullptr : herd.users->find(owner);
  return user == nullptr ? std::set<std::string>() : user->allow.domains;
}

}  // namespace

bool has_domains(const Herd& herd, const std::string& owner) {
  return !domains_of(herd, owner).empty();
}

Result<void> may_have_route(const Herd& herd, const std::string& owner, const std::string& route) {
  const std::string name = model::host_of_route(route);
  if (herd.is_admins(owner) || name.empty()) return {};
  // It would be served with the API's certificate.
  if (name == herd.settings.api_name.host)
    return trust::forbidden("the name " + name + " is that of the herd's API");
  const std::set<std::string> domains = domains_of(herd, owner);
  const bool is_workspace = wildcard_of(name) == "*." + herd.settings.workspace_domain;
  if (!is_wildcard(name) && (domains.empty() || is_workspace)) return {};
  if (std::ranges::any_of(domains, [&](const auto& each) { return is_in_domain(name, each); }))
    return {};
  return trust::forbidden(
      "the name " + name + " is not among the domains that " + owner + " is allowed (" +
      (domains.empty() ? "none" : join({domains.begin(), domains.end()})) + ")");
}

Result<void> check_routes(const Herd& herd, const std::string& owner, const json& body) {
  if (auto checked = model::check_ingress_labels(body); !checked) return checked;
  for (const std::string& route :
       model::read_web_names(text_at(body, {"Labels", model::web_label}))) {
    if (auto may = may_have_route(herd, owner, route); !may) return may;
  }
  return {};
}

}  // namespace dockherd::agent
