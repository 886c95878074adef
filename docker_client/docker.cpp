#include "docker_client/docker.hpp"

#include "base/words.hpp"

namespace dockherd::docker_client {

std::string_view DockerResponse::header(std::string_view name) const {
  for (const auto& [key, value] : headers)
    if (same_word(key, name)) return value;
  return {};
}

}  // namespace dockherd::docker_client
