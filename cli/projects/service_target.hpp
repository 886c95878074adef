// Finds the project or the service that a user means by "shop", "shop/web" or "web".
#pragma once

#include "cli/containers/project_view.hpp"
#include "cli/projects/project_calls.hpp"

namespace dockherd::cli {

/// `given` is empty for the project in the working directory.
Result<ProjectName> find_project_name(HerdClient& herd, const std::string& given);

struct ServiceTarget {
  ProjectName project;
  std::string key;  ///< Empty: the whole project.
  ProjectServices services;
};

/// Nothing if it is neither. As elsewhere, HOST/NAME comes before PROJECT/SERVICE.
std::optional<ServiceTarget> find_service_target(HerdClient& herd, const std::string& reference);

/// Removes the references that mean projects or services, and returns those. A container of the
/// same name comes first. No references mean the project in the working directory.
std::vector<ServiceTarget> take_service_targets(HerdClient& herd,
                                                std::vector<std::string>& references);

/// As with_members_resolved(), and in a project's folder "web" and "web-2" mean its containers.
std::vector<std::string> with_services_resolved(HerdClient& herd,
                                                std::vector<std::string> references);

}  // namespace dockherd::cli
