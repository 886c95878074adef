#include "engine_api/herd/volume_removals.hpp"

#include "engine_api/herd/docker_routes.hpp"

namespace dockherd::engine_api {

namespace {

/// If the daemon takes longer, the standby is kept and reported.
constexpr std::chrono::seconds max_removal_time{600}, max_removal_event_delay{3};

}  // namespace

VolumeRemovals::Order VolumeRemovals::begin(std::string_view method, std::string_view target,
                                            TimePoint now) {
  if (method == "GET" || target.find("/volumes/") == target.npos) return std::nullopt;
  const DockerRoute route = find_docker_route(method, target);
  if (route.call != Call::volume_remove && route.call != Call::prune) return std::nullopt;
  std::erase_if(valid_until_, [now](const auto& each) { return each.second < now; });
  std::string name = route.call == Call::prune ? "" : route.name;
  valid_until_[name] = now + max_removal_time;
  return name;
}

void VolumeRemovals::end(const Order& order, TimePoint now) {
  if (order) valid_until_[*order] = now + max_removal_event_delay;
}

bool VolumeRemovals::was_ordered(const std::string& volume, TimePoint now) const {
  const auto is_valid = [&](const std::string& name) {
    const auto found = valid_until_.find(name);
    return found != valid_until_.end() && now <= found->second;
  };
  return is_valid(volume) || is_valid("");
}

}  // namespace dockherd::engine_api
