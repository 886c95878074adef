// All that the herd is to have for a Compose project. Pure.
#pragma once

#include "compose/translation/local_mounts.hpp"

namespace dockherd::compose {

struct ProjectFile {
  std::string kind;  ///< "secrets" or "configs".
  std::string name, data;
  json labels;
};

struct ProjectSpecs {
  std::vector<json> networks;  ///< Create bodies.
  std::vector<ProjectFile> files;
  /// Each after those that it depends on. They have passed read_service_spec(), and refer to
  /// networks, secrets and configs by name.
  std::vector<json> services;
  std::map<std::string, LocalMount> seeded;  ///< The volumes that begin with local files, by name.
  /// What has to exist: by "networks", "volumes", "secrets" and "configs".
  std::map<std::string, std::set<std::string>> external;
  std::set<std::string> remarks;
  std::map<std::string, std::vector<std::string>> risks;  ///< See data_risks(). By service key.
};

/// `model` is a Project's. An error names the key of the Compose file.
Result<ProjectSpecs> specs_of_project(const json& model, const ProjectFacts& facts);

ProjectNames names_of_project(const json& model, const ProjectFacts& facts);

}  // namespace dockherd::compose
