#include "engine_api/herd/volume_removals.hpp"

#include "base/json_path.hpp"
#include "engine_api/herd/docker_routes.hpp"

namespace dockherd::engine_api {

bool may_remove_volumes(std::string_view method, std::string_view target) {
  if (method == "GET" || target.find("/volumes/") == target.npos) return false;
  const DockerRoute route = find_docker_route(method, target);
  return route.call == Call::volume_remove || route.call == Call::prune;
}

std::vector<std::string> volumes_removed_by(std::string_view method, std::string_view target,
                                            int status, std::string_view body) {
  const DockerRoute route = find_docker_route(method, target);
  if (route.call == Call::volume_remove && status == 204) return {route.name};
  if (route.call != Call::prune || status != 200) return {};
  return strings_in(member_at(json_or_null(body), {"VolumesDeleted"}));
}

}  // namespace dockherd::engine_api
