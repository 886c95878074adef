#include "engine_api/swarm/manager_calls.hpp"

#include <algorithm>

#include "base/json_path.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/herd/swarm_port.hpp"

namespace dockherd::engine_api {

bool is_for_own_daemon(Call call) {
  // Calls that name a container find it wherever it is, and so need no exception.
  constexpr Call calls[] = {Call::list_containers,  Call::disk_usage,     Call::prune,
                            Call::list_volumes,     Call::volume_inspect, Call::volume_create,
                            Call::volume_remove,    Call::list_images,    Call::image,
                            Call::image_remove,     Call::image_tag,      Call::image_create,
                            Call::image_load,       Call::build,          Call::buildkit,
                            Call::create_container, Call::no_plugin,      Call::not_offered};
  return std::ranges::contains(calls, call);
}

asio::awaitable<void> serve_manager_info(ApiContext& context, ApiRequest& request) {
  const std::vector here(1, context.herd.self());
  NodeCall call("GET", request.target("/info", {}));
  const auto answers = co_await call_nodes(context, here, std::move(call), context.task_deadline());
  std::string body = answers.front().body;
  if (json info = json_or_null(body);
      answers.front().status == 200 && info.is_object() && context.is_swarm()) {
    info["Swarm"] = context.swarm->info();
    body = dump_json(info) + "\n";
  }
  co_await answer_json(context, request.exchange, answers.front().status, std::move(body));
}

}  // namespace dockherd::engine_api
