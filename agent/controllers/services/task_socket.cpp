#include "agent/controllers/services/task_socket.hpp"

#include <algorithm>

#include "base/json_path.hpp"
#include "base/split.hpp"

namespace dockherd::agent {

std::vector<json> take_socket_mounts(json& body, const std::string& socket) {
  std::vector<json> mounts;
  const auto take = [&](std::string_view source, std::string_view target, bool is_read_only) {
    if (source != "/var/run/docker.sock" && source != "/run/docker.sock") return false;
    mounts.push_back(
        {{"Type", "bind"}, {"Source", socket}, {"Target", target}, {"ReadOnly", is_read_only}});
    return true;
  };
  json& host_config = made_object(body, "HostConfig");
  if (json* list = find_member(host_config, "Mounts")) {
    std::erase_if(list->get_ref<json::array_t&>(), [&take](const json& mount) {
      return find_text(mount, "Type") == "bind" &&
             take(find_text(mount, "Source"), find_text(mount, "Target"),
                  member_at(mount, {"ReadOnly"}) == true);
    });
  }
  if (json* list = find_member(host_config, "Binds")) {
    std::erase_if(list->get_ref<json::array_t&>(), [&take](const json& bind) {
      const auto parts = split_at(bind.get_ref<const std::string&>(), ":");
      return parts.size() > 1 &&
             take(parts[0], parts[1], std::ranges::contains(split_at(parts.back(), ","), "ro"));
    });
  }
  return mounts;
}

}  // namespace dockherd::agent
