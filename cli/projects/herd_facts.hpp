// What a project's specifications need to know of the herd.
#pragma once

#include "cli/herd/herd_client.hpp"
#include "compose/translation/project_specs.hpp"

namespace dockherd::cli {

/// The hosts that do not answer, by the answer to list-nodes.
std::vector<std::string> away_hosts_in(const json& nodes);

/// Fills in who calls, what the hosts can do, and which volumes there are. Returns the hosts
/// that do not answer.
Result<std::vector<std::string>> read_herd_facts(HerdClient& herd, const json& model,
                                                 compose::ProjectFacts& facts);

/// Inspections that were fetched in one request, by name. What is missing here has to be asked for.
struct KnownObjects {
  std::map<std::string, json> images, networks;
};

KnownObjects look_up_objects(HerdClient& herd, const json& model,
                             const compose::ProjectSpecs& specs);

/// Null when there is none. Notes in the facts whether it is herd-wide.
Result<json> look_at_network(HerdClient& herd, const std::string& name, const KnownObjects& known,
                             compose::ProjectFacts& facts);

/// Refuses a project whose external parts are missing, or that `docker compose` runs.
Result<void> check_surroundings(HerdClient& herd, const std::string& project,
                                const compose::ProjectSpecs& specs, const KnownObjects& known,
                                compose::ProjectFacts& facts);

}  // namespace dockherd::cli
