// Changes the services of a project, and removes it.
#pragma once

#include <functional>

#include "cli/containers/project_view.hpp"

namespace dockherd::cli {

/// `change` gets the present specification, and again when somebody else was quicker.
Result<void> update_service(HerdClient& herd, const std::string& name,
                            const std::function<void(json& spec)>& change);

/// Scales all services to no replicas, or back to what they had.
Result<void> stop_project(HerdClient& herd, const std::string& full_name);
Result<void> start_project(HerdClient& herd, const std::string& full_name);
/// `key` may be empty when it has one service only.
Result<void> scale_project(HerdClient& herd, const std::string& full_name, const std::string& key,
                           std::int64_t replicas);

/// Removes releases, services, containers, networks, secrets and configs, and prints each. Fails
/// with not_found when there is nothing.
Result<void> remove_project(HerdClient& herd, const std::string& full_name, bool with_volumes);

}  // namespace dockherd::cli
