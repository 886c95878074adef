#include "engine_api/images/builder_choice.hpp"

#include <algorithm>

#include "base/json_reader.hpp"
#include "docker_client/api_version.hpp"
#include "engine_api/herd/host_facts.hpp"

namespace dockherd::engine_api {

namespace {

using docker_client::ApiVersion;

constexpr std::string_view constraint_prefix = "constraint:";
constexpr ApiVersion first_with_buildkit{1, 39};  // Docker 18.09.

Error build_refused(std::string message) {
  Error error(errc::docker_refused, std::move(message));
  error.docker_status = 503;
  return error;
}

ApiVersion api_of(const HerdNode& node) {
  return ApiVersion::parse(node.api_version).value_or(ApiVersion());
}

}  // namespace

Result<std::vector<HerdNode>> hosts_meeting(const std::vector<HerdNode>& nodes,
                                            const std::vector<std::string>& constraints) {
  placement::CreateRules rules;
  for (const std::string& text : constraints) {
    auto rule = placement::RuleExpression::parse(text);
    if (!rule) return rule.error();
    rules.constraints.push_back(*std::move(rule));
  }
  return hosts_allowed(rules, nodes);
}

Result<HerdNode> choose_builder(const std::vector<HerdNode>& nodes,
                                const std::vector<std::string>& constraints) {
  auto hosts = hosts_meeting(nodes, constraints);
  if (!hosts) return hosts.error();
  std::erase_if(*hosts, [](const HerdNode& node) {
    return !node.is_after_0_1 || api_of(node) < first_with_buildkit;
  });
  if (hosts->empty()) {
    return build_refused(
        "no host that takes builds has BuildKit (Docker 18.09 or later, and an agent of this "
        "release): DOCKER_BUILDKIT=0 builds with the classic builder");
  }
  return *std::ranges::min_element(*hosts, [](const HerdNode& a, const HerdNode& b) {
    const bool chosen_a = a.view.labels.contains(builder_label);
    const bool chosen_b = b.view.labels.contains(builder_label);
    if (chosen_a != chosen_b) return chosen_a;
    return api_of(a) != api_of(b) ? api_of(a) > api_of(b) : a.view.name < b.view.name;
  });
}

std::vector<std::string> take_constraints(Query& query) {
  std::vector<std::string> constraints;
  for (auto& [key, value] : query) {
    if (key != "buildargs") continue;
    auto arguments = parse_json(value);
    if (!arguments || !arguments->is_object()) continue;  // The daemon says what is wrong.
    for (auto it = arguments->begin(); it != arguments->end();) {
      if (it.key().starts_with(constraint_prefix) && it->is_string()) {
        constraints.push_back(it.key().substr(constraint_prefix.size()) + "=" +
                              it->get<std::string>());
        it = arguments->erase(it);
      } else {
        ++it;
      }
    }
    if (!constraints.empty()) value = dump_json(*arguments);
  }
  return constraints;
}

std::vector<std::string> constraints_in(std::string_view header) {
  std::vector<std::string> constraints;
  while (!header.empty()) {
    std::string_view rule = header.substr(0, header.find(','));
    header.remove_prefix(std::min(header.size(), rule.size() + 1));
    while (rule.starts_with(' ')) rule.remove_prefix(1);
    while (rule.ends_with(' ')) rule.remove_suffix(1);
    if (!rule.empty()) constraints.emplace_back(rule);
  }
  return constraints;
}

}  // namespace dockherd::engine_api
