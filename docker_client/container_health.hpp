// The health of a container, as a value. Pure.
#pragma once

#include <string_view>

namespace dockherd::docker_client {

enum class Health { none, starting, healthy, unhealthy };

/// From Docker's word in an inspection: "starting", "healthy" or "unhealthy".
Health health_named(std::string_view word);
std::string_view health_name(Health health);

/// From the "Status" of an entry of GET /containers/json: "Up 2 minutes (healthy)". Before API 1.52
/// the list has the health only in that text, and this is the one place that reads it there.
Health health_in_status(std::string_view status);

/// Whether a running container should get requests.
inline bool is_ready(Health health) {
  return health == Health::none || health == Health::healthy;
}

}  // namespace dockherd::docker_client
