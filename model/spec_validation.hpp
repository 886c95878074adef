// Checks Swarm's ServiceSpec, and fills in what dockerd fills in. Pure.
#pragma once

#include <cstdint>

#include "base/json_reader.hpp"

namespace dockherd::model {

inline constexpr std::uint64_t most_replicas = 2'000;

/// An error names the member and what it must be. What the herd cannot do is refused, too.
Result<json> read_service_spec(const json& body);

/// With the defaults written out, for `docker service inspect`.
json spec_with_defaults(json spec);

}  // namespace dockherd::model
