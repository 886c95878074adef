// Which host builds. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "engine_api/herd/docker_routes.hpp"
#include "engine_api/herd/herd_port.hpp"

namespace dockherd::engine_api {

/// A daemon with this label builds for the herd. Users set it to have another builder than the
/// default one.
inline constexpr const char* builder_label = "dockherd.builder";

/// Chooses among the schedulable hosts whose daemons have BuildKit: first those with the label,
/// then those with the newest Docker, then by name. All agents choose the same host without asking
/// each other, so all builds share one cache. `constraints` are rules like "node==h2", as for
/// containers. Fails with docker_refused and a message for the client when no host fits.
Result<HerdNode> choose_builder(const std::vector<HerdNode>& nodes,
                                const std::vector<std::string>& constraints);

/// The hosts that meet the constraints, in the given order; an error when none does.
Result<std::vector<HerdNode>> hosts_meeting(const std::vector<HerdNode>& nodes,
                                            const std::vector<std::string>& constraints);

/// Takes the constraints out of the build arguments of POST /build. Users write "docker build
/// --build-arg constraint:node==h2", which the docker command splits at the first "=".
std::vector<std::string> take_constraints(Query& query);

/// The constraints in a header's value, separated by commas.
std::vector<std::string> constraints_in(std::string_view header);

}  // namespace dockherd::engine_api
