#include "cli/containers/cluster_members.hpp"

#include <map>

#include <algorithm>
#include "base/split.hpp"
#include "cli/containers/project_view.hpp"
#include "cli/output/json_access.hpp"

namespace dockherd::cli {

namespace {

/// "web-1", or "web" for the first of that service. Null when there is none.
const json& member_named(const json& cluster, std::string_view name) {
  static const json none;
  for (const json& each : list_member(cluster, "nodes")) {
    const std::string own = text_member(each, "name");
    if (own == name || own == std::string(name) + "-1") return each;
  }
  return none;
}

}  // namespace

std::vector<std::string> with_members_resolved(HerdClient& herd,
                                               std::vector<std::string> references) {
  std::map<std::string, json> clusters;  // Null for a name that no cluster has.
  for (std::string& reference : references) {
    const auto [prefix, name] = halves_of(reference, '/');
    if (prefix.empty() || name.empty()) continue;
    const auto [cluster, is_new] = clusters.try_emplace(std::string(prefix));
    if (is_new) {
      const auto answer = find_cluster_or_project(herd, prefix);
      // The command's own request tells why no host answers.
      if (!answer && answer.error().docker_status == 0) break;
      if (answer && !list_member(*answer, "clusters").empty() && !may_be_host(herd, prefix))
        cluster->second = list_member(*answer, "clusters").front();
    }
    const json& found = member_named(cluster->second, name);
    if (!found.is_null()) reference = text_member(found, "container");
  }
  return references;
}

bool may_be_host(HerdClient& herd, std::string_view name) {
  const auto hosts = herd.action({{"action", "list-nodes"}});
  return !hosts || std::ranges::any_of(list_member(*hosts, "nodes"), [name](const json& each) {
    return text_member(each, "hostname") == name;
  });
}

}  // namespace dockherd::cli
