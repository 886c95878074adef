#include "engine_api/images/known_layers.hpp"

#include <algorithm>
#include <set>
#include "base/object_text.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/herd_calls.hpp"

namespace dockherd::engine_api {

namespace {

/// Images that were not inspected by then count as unknown, until the next question.
constexpr std::chrono::seconds longest_reading{10};

}  // namespace

/// False when the daemon does not list its images.
asio::awaitable<bool> KnownLayers::read_images() {
  const TimePoint deadline = context_.clock.now() + longest_reading;
  const HerdNode self = context_.herd.self();
  const HostAnswer list =
      co_await call_host(context_, self, NodeCall("GET", "/images/json"), deadline);
  const auto entries = slice_json_array(list.body);
  if (!entries) co_return false;
  std::set<std::string> ids;
  for (const std::string_view entry : *entries) {
    if (const auto image = ObjectText::sliced(entry))
      ids.insert(string_of(image->find("Id")).value_or(""));
  }
  std::erase_if(images_, [&ids](const auto& image) { return !ids.contains(image.first); });
  // containerd's store takes an archive that lacks layers, and may then be unable to save or push
  // the image: it keeps them compressed, and its API does not say how.
  // Other names of drivers are those of its snapshotters, too.
  if (self.facts.storage_driver != "overlay2" && self.facts.storage_driver != "vfs") co_return true;
  for (const std::string& id : ids) {
    if (images_.contains(id) || context_.clock.now() >= deadline) continue;
    NodeCall inspect("GET", "/images/" + docker_client::url_encode(id) + "/json");
    const HostAnswer answer = co_await call_host(context_, self, std::move(inspect), deadline);
    if (answer.status == 200) images_[id] = layers_in(answer.body);
  }
  co_return true;
}

asio::awaitable<void> KnownLayers::serve(ApiRequest& request) {
  const auto body = co_await request.exchange.read_body(limits::json_bytes);
  if (!body) co_return co_await answer_error(context_, request.exchange, body.error());
  const bool is_read = co_await read_images();
  if (!is_read)
    co_return co_await answer_error(context_, request.exchange, 502,
                                    "the daemon does not list its images");
  const Layers wanted = layers_in(*body);
  std::size_t known = 0;
  for (const auto& [id, layers] : images_) known = std::max(known, common_base(wanted, layers));
  co_await answer_json(context_, request.exchange, 200,
                       "{\"Known\":" + std::to_string(known) + "}");
}

asio::awaitable<std::vector<std::optional<std::size_t>>> ask_known_layers(
    ApiContext& context, std::vector<HerdNode> hosts, Layers layers) {
  NodeCall call("POST", "/images/layers");
  call.body = R"({"RootFS":{"Layers":)" + strings_text(layers) + "}}";
  const auto answers = co_await call_nodes(context, std::move(hosts), std::move(call),
                                           context.task_deadline() + longest_reading);
  std::vector<std::optional<std::size_t>> known(answers.size());
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const auto told = ObjectText::sliced(answers[i].body);
    const std::int64_t count = told ? integer_of(told->find("Known")).value_or(-1) : -1;
    if (count >= 0) known[i] = static_cast<std::size_t>(count);
  }
  co_return known;
}

}  // namespace dockherd::engine_api
