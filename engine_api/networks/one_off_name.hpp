// The name of a `docker compose run` container in its networks.
#pragma once

#include <string>

namespace dockherd::engine_api {

/// Such a container seldom listens, so it answers for its service only if no other container does.
inline std::string one_off_name(const std::string& service) {
  return "one-off." + service;
}

}  // namespace dockherd::engine_api
