#include "engine_api/system/prune_images.hpp"

#include <algorithm>

#include "base/json_path.hpp"
#include "docker_client/docker_codec.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/docker_error.hpp"
#include "engine_api/herd/list_query.hpp"
#include "engine_api/system/merge_prune.hpp"

namespace dockherd::engine_api {

namespace {

struct HeldImage {
  HerdNode host;
  std::string name;
  std::string id;
  std::string container;
};

/// Without the filter dangling=false a daemon removes only images that have no name.
bool prunes_named_images(const ApiRequest& request) {
  auto filters = read_filters(query_value(request.query, "filters").value_or(""));
  if (!filters) return false;
  const auto values = take_filter(*filters, "dangling");
  return std::ranges::any_of(
      values, [](const std::string& value) { return value == "false" || value == "0"; });
}

std::string id_in_answer(const HostAnswer& answer) {
  const auto body = parse_json(answer.body);
  return answer.status < 300 && body ? find_text(*body, "Id") : "";
}

/// Adds to `held`. Fails when a host has the image and creates no container of it.
asio::awaitable<Result<void>> hold_image(ApiContext& context, std::string name,
                                         std::vector<HeldImage>& held, TimePoint deadline) {
  const std::vector<HerdNode> nodes = context.herd.nodes();
  NodeCall look("GET", "/images/" + docker_client::url_encode(name) + "/json");
  const auto images = co_await call_nodes(context, nodes, std::move(look), deadline);
  const json body{{"Image", name},
                  {"Entrypoint", json::array({"/never"})},
                  {"HostConfig", {{"NetworkMode", "none"}}}};
  NodeCall create("POST", "/containers/create");
  create.body = dump_json(body);
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (images[i].status != 200) continue;
    const HostAnswer made = co_await call_host(context, nodes[i], create, deadline);
    if (made.status == 404) continue;
    if (made.status != 201)
      co_return Error(errc::declined,
                      "a job needs " + name + ", and " + made.hostname +
                          " cannot keep it: " + docker_client::error_message(made.body));
    held.push_back({nodes[i], name, id_in_answer(images[i]), id_in_answer(made)});
  }
  co_return Result<void>();
}

/// Of an image that a container has, a prune removes all names but one.
asio::awaitable<void> release_image(ApiContext& context, HeldImage image, TimePoint deadline) {
  NodeCall look("GET", "/images/" + docker_client::url_encode(image.name) + "/json");
  const HostAnswer named = co_await call_host(context, image.host, std::move(look), deadline);
  if (named.status == 404) {
    NodeCall tag("POST",
                 "/images/" + image.id + "/tag?repo=" + docker_client::url_encode(image.name));
    co_await call_host(context, image.host, std::move(tag), deadline);
  }
  NodeCall removal("DELETE", "/containers/" + image.container + "?v=1");
  co_await call_host(context, image.host, std::move(removal), deadline);
}

}  // namespace

asio::awaitable<Merged> prune_images(ApiContext& context, ApiRequest& request, TimePoint deadline) {
  const auto needed =
      prunes_named_images(request) ? context.herd.images_needed() : std::vector<std::string>();
  std::vector<HeldImage> held;
  Result<void> is_held;
  for (const std::string& name : needed) {
    if (is_held) is_held = co_await hold_image(context, name, held, deadline);
  }
  Merged pruned;
  if (is_held) {
    NodeCall call("POST", request.target(request.route.path, request.query));
    const auto answers = co_await call_all(context, std::move(call), deadline);
    pruned = merge_prunes(answers);
  } else {
    pruned.status = 503;
    pruned.body = docker_message(is_held.error().message);
  }
  for (const HeldImage& image : held)
    co_await release_image(context, image, context.clock.now() + longest_walk);
  co_return pruned;
}

}  // namespace dockherd::engine_api
