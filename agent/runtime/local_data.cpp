#include "agent/runtime/local_data.hpp"

#include "agent/runtime/volume_group.hpp"
#include "base/json_path.hpp"
#include "docker_client/docker_codec.hpp"
#include "docker_client/docker_requests.hpp"
#include "placement/create_rules.hpp"
#include "placement/volume_home.hpp"

namespace dockherd::agent {

boost::asio::awaitable<LocalData> local_data_of(docker_client::Docker& docker, json container,
                                                TimePoint deadline) {
  LocalData data;
  const json& mounts = member_at(container, {"Mounts"});
  for (const json& mount : mounts) {
    const std::string type = find_text(mount, "Type"), name = find_text(mount, "Name"),
                      source = find_text(mount, "Source");
    if (type == "bind" && member_at(mount, {"RW"}) == true && !placement::is_system_path(source))
      data.things.push_back("the folder " + source);
    const std::string driver = find_text(mount, "Driver");
    if (type != "volume" || (!driver.empty() && driver != "local")) continue;
    docker_client::DockerRequest request("GET", "/volumes/" + docker_client::url_encode(name),
                                         deadline);
    const auto response = co_await docker.call(std::move(request));
    const json volume = docker_client::json_in(response);
    if (placement::is_shared_volume(find_text(volume, "Scope"), find_member(volume, "Options")))
      continue;
    const bool is_anonymous = is_anonymous_volume(name);
    if (!is_anonymous) data.named_volumes.push_back(name);
    data.things.push_back(is_anonymous ? "the volume at " + find_text(mount, "Destination")
                                       : "the volume " + name);
  }
  co_return data;
}

}  // namespace dockherd::agent
