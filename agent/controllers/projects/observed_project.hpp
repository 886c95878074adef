// What the herd has of a project now. Pure.
#pragma once

#include <memory>

#include "agent/controllers/projects/project.hpp"
#include "agent/controllers/services/service.hpp"

namespace dockherd::agent {

struct ObservedService {
  std::shared_ptr<const Service> record;
  model::ServiceStatus status;
  bool must_complete = false;  ///< See one_off_services_in().
  std::string registry_auth = {};

  bool has_completed() const { return status.completed > 0 && status.completed == status.wanted; }
};
using ObservedServices = std::map<std::string, ObservedService>;  ///< By name.

struct ObservedFile {
  model::ReleaseFile file;
  std::int64_t version = 0;
};

struct ObservedProject {
  ObservedServices services;
  std::map<std::string, ObservedFile> files;  ///< By key, without the bundles of local files.
};

}  // namespace dockherd::agent
