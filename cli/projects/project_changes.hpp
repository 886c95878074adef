// Changes the services of a project, and removes it.
#pragma once

#include <functional>
#include <set>

#include "cli/containers/project_view.hpp"
#include "cli/projects/risk_options.hpp"

namespace dockherd::cli {

/// A stopped service has no replicas, and remembers how many it had.
enum class ServiceAction { stop, start, restart };

/// Returns the names of the services that it has changed.
Result<std::set<std::string>> act_on_services(HerdClient& herd, ServiceAction action,
                                              const ProjectServices& services);
Result<void> act_on_project(HerdClient& herd, ServiceAction action, const std::string& full_name);
/// `key` may be empty when it has one service only.
Result<void> scale_project(HerdClient& herd, const std::string& full_name, const std::string& key,
                           std::int64_t replicas, const RiskOptions& risks = {});

/// Removes releases, services, containers, networks, secrets and configs, and prints each. Fails
/// with not_found when there is nothing.
Result<void> remove_project(HerdClient& herd, const std::string& full_name, bool with_volumes,
                            const RiskOptions& risks = {});

}  // namespace dockherd::cli
