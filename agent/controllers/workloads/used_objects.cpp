#include "agent/controllers/workloads/used_objects.hpp"

#include "agent/claims/user_rules.hpp"
#include "agent/runtime/volume_mounts.hpp"
#include "base/json_path.hpp"
#include "base/network_names.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/herd/owned_view.hpp"

namespace dockherd::agent {

asio::awaitable<std::vector<trust::OwnedObject>> objects_used_by(const Herd& herd,
                                                                 const Daemons& daemons,
                                                                 json body) {
  const TimePoint deadline = herd.clock.now() + std::chrono::seconds(2);
  std::vector<trust::OwnedObject> named, objects;
  objects.push_back(trust::image_object(users_of(herd), find_text(body, "Image")));
  for (const auto& mount : volume_mounts_in(body)) named.push_back({"volume", mount.first, ""});
  const std::string network = text_at(body, {"HostConfig", "NetworkMode"});
  if (!network.empty() && !is_predefined_network(network))
    named.push_back({"network", network, ""});
  for (const trust::OwnedObject& object : named) {
    engine_api::NodeCall call("GET",
                              "/" + object.kind + "s/" + docker_client::url_encode(object.name));
    const auto answers = co_await engine_api::call_all(daemons.api(), std::move(call), deadline);
    for (const engine_api::HostAnswer& answer : answers) {
      if (answer.status == 200)
        objects.push_back({object.kind, object.name, engine_api::owner_of(answer.body)});
    }
  }
  co_return objects;
}

}  // namespace dockherd::agent
