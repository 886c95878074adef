// Finds the mistakes in a release that no single service shows. Pure.
#pragma once

#include "agent/controllers/projects/observed_project.hpp"

namespace dockherd::agent {

/// Refuses parts of other projects, and services that conflict with each other.
Result<void> check_release(const std::string& project, const ReleaseContents& contents);

/// The HTTP routes of a service.
std::vector<std::string> routes_of_spec(const model::ServiceSpec& spec);

/// Whether it publishes TCP port 80 or 443, which take precedence over HTTP routes.
bool publishes_web_port(const model::ServiceSpec& spec);

struct ReleaseSurroundings {
  std::map<std::string, std::string>
      routes;  ///< By route, the service of another project that has it.
  std::string directory, previous_directory;  ///< See ReleaseRequest.
  bool is_rollback = false;  ///< Then it is the same application, whatever it removes.
  std::string web_port_holder =
      {};  ///< A service of another project that publishes port 80 or 443.
};

/// What is allowed, but is more often an accident than not.
std::vector<std::string> risks_of(const ReleaseContents& contents, const ObservedServices& services,
                                  const ReleaseSurroundings& surroundings);

}  // namespace dockherd::agent
