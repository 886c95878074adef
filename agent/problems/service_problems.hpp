// Finds the problems of services and releases. Pure.
#pragma once

#include "agent/controllers/services/service_host.hpp"
#include "agent/controllers/services/start_order.hpp"
#include "agent/problems/survey.hpp"
#include "model/project_status.hpp"

namespace dockherd::agent {

/// "shop/web" for a project's service, and otherwise its name.
std::string subject_of_service(const Service& service);

struct ProjectOutcome {
  std::string owner;
  bool is_deploying = false;
  std::optional<model::ReleaseStatus> last;  ///< The last release that has ended.
};

struct ObservedHerdServices {
  std::vector<const Service*> services;  ///< Without those that are removed.
  std::map<std::string, ProjectOutcome> projects;
  ServiceHosts hosts;
  SeeTask seen;
  std::function<bool(const std::string& volume)> is_protected;  ///< By a standby or a backup.
  std::int64_t now_ms = 0;
};

void check_services(const ObservedHerdServices& observed, Survey& survey);

}  // namespace dockherd::agent
