// What a project's specifications depend on besides its Compose files.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/json_reader.hpp"
#include "model/file_bundle.hpp"
#include "model/service_spec.hpp"
#include "trust/users.hpp"

namespace dockherd::compose {

struct ProjectImage {
  std::string name;
  std::string fingerprint = {};           ///< Changes when the name gets to mean another image.
  std::vector<std::string> volumes = {};  ///< Its VOLUME paths.
};

/// On a project's containers: the fingerprint of the image that their release was deployed with.
inline constexpr const char* image_fingerprint_label = "dockherd.project.image";

ProjectImage project_image(std::string name, const json& inspection);

/// They leave half of the quota to the successors in an update.
json default_limits_of_project(const trust::Quota& quota, const json& model);

struct ProjectFacts {
  std::string user;  ///< The caller; empty in a herd without users.
  bool is_operator = false;
  std::string
      image_prefix;  ///< The caller may only build images below it, and without BuildKit: "ann/".
  json default_limits;  ///< NanoCPUs and MemoryBytes for containers without any of their own.
  bool links_networks = true, serves_ports = true;

  std::vector<std::string> away_hosts;  ///< Those that do not answer, or whose daemon is down.

  std::map<std::string, model::ServiceSpec> deployed;  ///< Its services as they are now, by key.
  std::string directory;                               ///< Of the Compose file.
  std::string file_names;                              ///< See compose_files_label.
  /// By the sources of local mounts; empty where there is no such file.
  std::map<std::string, model::BundledFiles> local_files;
  std::map<std::string, std::string> contents;  ///< By "secrets.KEY" and "configs.KEY".

  std::map<std::string, ProjectImage> images;  ///< By service.
  std::set<std::string> volumes;               ///< All that the herd has.
  std::set<std::string>
      volumes_of_one_file;               ///< Those of them that services mount a single file of.
  std::map<std::string, bool> networks;  ///< Those that it has: whether each is herd-wide.
};

/// On a service: the default_limits that it was created with.
inline constexpr const char* default_limits_label = "dockherd.project.default-limits";
/// On a service: the name of the project's folder.
inline constexpr const char* project_folder_label = "com.docker.compose.project.working_dir";

/// Fills in the placeholder of a volume that each replica has for itself.
std::string volume_of_first_slot(std::string name);

/// Takes from a service that the project has what must not change by itself. Returns the volumes
/// that it mounts.
std::set<std::string> keep_facts_of(const model::ServiceSpec& spec, ProjectFacts& facts);

}  // namespace dockherd::compose
