#include "placement/placement_reason.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "base/text.hpp"

namespace dockherd::placement {

namespace {

constexpr std::size_t most_reasons = 4;
constexpr std::size_t most_hosts_named = 3;
constexpr std::size_t longest_reason = 120;

/// "host1, host2, host3 and 4 more".
std::string first_hosts(const std::set<std::string>& hosts) {
  std::vector<std::string> first(hosts.begin(), hosts.end());
  first.resize(std::min(first.size(), most_hosts_named));
  const std::size_t more = hosts.size() - first.size();
  return join(first) + (more == 0 ? "" : " and " + std::to_string(more) + " more");
}

}  // namespace

std::string preference_of(const CreateRules& rules) {
  if (rules.project.empty()) return "near the containers of its networks";
  if (!rules.service.empty() && rules.copy > 1 && rules.reaches_all_hosts()) {
    return "apart from the other copies of " + rules.service;
  }
  return "near the rest of the project " + rules.project;
}

std::string placement_reason(std::string_view host, std::string preference,
                             const std::vector<std::string>& refusals) {
  std::map<std::string, std::set<std::string>> refused;
  for (const std::string& refusal : refusals) {
    const std::size_t colon = refusal.find(": ");
    std::string by = refusal.substr(0, colon);
    if (colon == refusal.npos || by == host) continue;
    refused[shortened(refusal.substr(colon + 2), longest_reason)].insert(std::move(by));
  }
  std::vector<std::string> parts;
  if (!preference.empty()) parts.push_back(std::move(preference));
  for (const auto& [reason, hosts] : refused) {
    if (parts.size() == most_reasons) break;
    parts.push_back("not " + first_hosts(hosts) + ": " + reason);
  }
  return join(parts, "; ");
}

void put_reason(json& body, const std::string& reason) {
  json* labels = find_member(body, "Labels");
  if (labels != nullptr && labels->is_object()) labels->erase(reason_label);
  if (reason.empty() || !body.is_object()) return;
  if (labels == nullptr) labels = &body["Labels"];
  // Any other type is for the daemon to refuse.
  if (labels->is_null() || labels->is_object()) (*labels)[reason_label] = reason;
}

}  // namespace dockherd::placement
