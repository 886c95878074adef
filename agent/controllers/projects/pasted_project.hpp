// A project that is one text, as somebody pastes it into the web UI, and the calls that deploy it.
// Pure.
#pragma once

#include "compose/project_loader.hpp"
#include "compose/translation/project_specs.hpp"

namespace dockherd::agent {

struct PastedProject : compose::Project {
  std::string text;
};

/// `request` has "name" and "file", and what its sender has found: "images" and "networks", each an
/// inspection by name, the names of all "volumes", and "links_networks". They go into `facts`.
/// Refuses what needs files beside the Compose file.
Result<PastedProject> read_pasted_project(const json& request, const trust::Quota& quota,
                                          compose::ProjectFacts& facts);

/// What the herd has of a project, each with its Version.Index.
struct PresentProject {
  std::map<std::string, std::pair<std::int64_t, json>> services;  ///< Specifications.
  std::map<std::string, std::pair<std::int64_t, std::string>>
      files;  ///< Fingerprints, by "secrets/NAME".
};

/// {"name", "images", "networks", "remarks", "steps"}. A step is {"text", "method", "path",
/// "body"}; those that have "prepares" come first, and the plan is to be made anew after them.
Result<json> plan_pasted_project(const PastedProject& project, const compose::ProjectFacts& facts,
                                 const PresentProject& present);

}  // namespace dockherd::agent
