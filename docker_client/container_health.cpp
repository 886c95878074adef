#include "docker_client/container_health.hpp"

namespace dockherd::docker_client {

std::string_view health_name(Health health) {
  constexpr std::string_view words[] = {"none", "starting", "healthy", "unhealthy"};
  return words[static_cast<std::size_t>(health)];
}

Health health_named(std::string_view word) {
  for (const Health health : {Health::starting, Health::healthy, Health::unhealthy}) {
    if (word == health_name(health)) return health;
  }
  return Health::none;
}

Health health_in_status(std::string_view status) {
  if (status.ends_with("(health: starting)")) return Health::starting;
  if (status.ends_with("(unhealthy)")) return Health::unhealthy;
  return status.ends_with("(healthy)") ? Health::healthy : Health::none;
}

}  // namespace dockherd::docker_client
