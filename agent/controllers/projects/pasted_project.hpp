// A project that is one text, as somebody pastes it into the web UI, and the calls that deploy it.
// Pure.
#pragma once

#include "compose/project_loader.hpp"
#include "compose/translation/project_specs.hpp"
#include "model/release.hpp"

namespace dockherd::agent {

struct PastedProject : compose::Project {
  std::string text;
  json networks;  ///< Inspections, by name.
};

/// `request` has "name" and "file", and what its sender has found: "images" and "networks", each an
/// inspection by name, the names of all "volumes", and "links_networks". They go into `facts`.
/// Refuses what needs files beside the Compose file.
Result<PastedProject> read_pasted_project(const json& request, const trust::Quota& quota,
                                          compose::ProjectFacts& facts);

struct PastedRelease {
  model::ReleaseRequest request;  ///< A dry run.
  json description;  ///< All of describe_pasted_release() that does not depend on the plan.
  std::vector<std::string> data_risks;  ///< They are not among the risks of the herd's plan.
  std::set<std::string> missing_images;
  std::vector<json> missing_networks;  ///< The bodies that create them.
};
Result<PastedRelease> release_of_pasted_project(const PastedProject& project,
                                                const compose::ProjectFacts& facts);

/// {"name", "images", "networks", "changes", "risks", "remarks", "steps"}. A step is {"text",
/// "method", "path", "body"}. Those that have "prepares" come first, and the file must be planned
/// again after them. The last step starts the release.
json describe_pasted_release(PastedRelease release, const model::ReleasePlan& plan);

}  // namespace dockherd::agent
