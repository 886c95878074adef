#include "agent/network/name_lookup.hpp"

#include <algorithm>

#include "base/json_path.hpp"
#include "base/project_labels.hpp"
#include "base/text.hpp"
#include "base/words.hpp"

namespace dockherd::agent {

std::string declared_name(const std::string& project, const std::string& network,
                          std::string_view name) {
  return project + "/" + network + "/" + lower_case(name);
}

std::string project_in(const json& labels) {
  constexpr std::size_t max_project_length = 255;
  const char* const label =
      labels.contains(stack_label) ? stack_label : "com.docker.compose.project";
  return shortened(find_text(labels, label), max_project_length);
}

std::vector<Endpoint> choose_endpoints(std::vector<NetworkMatch> matches,
                                       const std::string& project, bool is_dependency) {
  const auto is_own = [&project](const Endpoint& each) {
    return !project.empty() && each.project == project;
  };
  const auto is_claimed = [&](const NetworkMatch& match) {
    return match.is_declared || std::ranges::any_of(match.endpoints, is_own);
  };
  const bool has_claim = std::ranges::any_of(matches, is_claimed);
  if (has_claim) std::erase_if(matches, std::not_fn(is_claimed));
  std::stable_partition(matches.begin(), matches.end(), [&project](const NetworkMatch& match) {
    return match.network.starts_with(project + "_");
  });
  // Agents of earlier releases report no project, so their endpoints may be the asker's.
  const auto is_foreign = [&project](const Endpoint& each) {
    return !each.project.empty() && each.project != project;
  };
  for (NetworkMatch& match : matches) {
    if (has_claim || is_dependency) std::erase_if(match.endpoints, is_foreign);
    if (!match.endpoints.empty()) return std::move(match.endpoints);
  }
  return {};
}

}  // namespace dockherd::agent
