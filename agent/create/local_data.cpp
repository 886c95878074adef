#include "agent/create/local_data.hpp"

#include "base/hex.hpp"
#include "base/json_path.hpp"
#include "docker_client/docker_requests.hpp"
#include "placement/create_rules.hpp"
#include "placement/volume_home.hpp"

namespace dockherd::agent {

boost::asio::awaitable<std::vector<std::string>> local_data_of(docker_client::Docker& docker,
                                                               json inspection,
                                                               TimePoint deadline) {
  std::vector<std::string> data;
  const json& mounts = member_at(inspection, {"Mounts"});
  for (const json& mount : mounts) {
    const std::string type = find_text(mount, "Type"), name = find_text(mount, "Name"),
                      source = find_text(mount, "Source");
    if (type == "bind" && member_at(mount, {"RW"}) == true && !placement::is_system_path(source))
      data.push_back("the folder " + source);
    const std::string driver = find_text(mount, "Driver");
    if (type != "volume" || (!driver.empty() && driver != "local")) continue;
    docker_client::DockerRequest request("GET", "/volumes/" + docker_client::url_encode(name),
                                         deadline);
    const auto response = co_await docker.call(std::move(request));
    const auto volume = parse_json(response ? response->body : "");
    if (volume &&
        placement::is_shared_volume(find_text(*volume, "Scope"), find_member(*volume, "Options")))
      continue;
    data.push_back(is_hex(name) ? "the volume at " + find_text(mount, "Destination")
                                : "the volume " + name);
  }
  co_return data;
}

}  // namespace dockherd::agent
