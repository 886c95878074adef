#include "engine_api/images/known_layers.hpp"

#include <set>
#include "base/object_text.hpp"
#include "base/with_deadline.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/images/archive_stream.hpp"
#include "engine_api/images/tar_filter.hpp"

namespace dockherd::engine_api {

namespace {

/// Images that were not inspected by then count as unknown, until the next question.
constexpr std::chrono::seconds longest_reading{10};

constexpr std::string_view blob_prefix = "blobs/sha256/";

asio::awaitable<void> read_blob_names(ApiContext& context, std::string image,
                                      std::vector<std::string>& names) {
  const HerdNode self = context.herd.self();
  http::UpstreamCall save(context.upstreams, upstream_of(context, self));
  const auto begun = co_await begin_download(context, self, save, "/images/" + image + "/get");
  if (!begun) co_return;
  TarFilter filter([&names](const std::string& name) {
    if (name.starts_with(blob_prefix)) names.push_back(name);
    return false;
  });
  std::string piece;
  save.decode_into(&piece, limits::stream_piece_bytes);
  for (;;) {
    const std::string_view raw = co_await save.read_raw();
    if (raw.empty()) co_return;
    filter.feed(std::exchange(piece, ""));
  }
}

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
  const TimePoint deadline = context_.clock.now() + longest_reading;
  const bool is_read = co_await read_images();
  if (!is_read)
    co_return co_await answer_error(context_, request.exchange, 502,
                                    "the daemon does not list its images");
  const Layers wanted = layers_in(*body);
  std::size_t known = 0;
  std::string nearest;
  for (const auto& [id, layers] : images_) {
    if (common_base(wanted, layers) <= known) continue;
    known = common_base(wanted, layers);
    nearest = id;
  }
  // containerd's store needs the very blobs, and one layer may be compressed in many ways. Only an
  // image's archive names them.
  const std::string driver = context_.herd.self().facts.storage_driver;
  std::vector<std::string> files;
  if (driver == "overlayfs" && known > 0)
    co_await with_deadline(context_.clock, read_blob_names(context_, nearest, files), deadline);
  // Other names of drivers are of both stores.
  if (driver != "overlay2" && driver != "vfs") known = 0;
  std::string answer = dump_json(json{{"Known", known}, {"Files", files}});
  co_await answer_json(context_, request.exchange, 200, std::move(answer));
}

asio::awaitable<std::vector<std::optional<KnownBase>>> ask_known_layers(ApiContext& context,
                                                                        std::vector<HerdNode> hosts,
                                                                        Layers layers) {
  NodeCall call("POST", "/images/layers");
  call.body = R"({"RootFS":{"Layers":)" + strings_text(layers) + "}}";
  const auto answers = co_await call_nodes(context, std::move(hosts), std::move(call),
                                           context.task_deadline() + longest_reading);
  std::vector<std::optional<KnownBase>> known(answers.size());
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const auto told = ObjectText::sliced(answers[i].body);
    const std::int64_t count = told ? integer_of(told->find("Known")).value_or(-1) : -1;
    if (count < 0) continue;
    known[i] = KnownBase{static_cast<std::size_t>(count), {}};
    for (const std::string_view file : elements_in(told->find("Files")))
      known[i]->files.push_back(string_of(file).value_or(""));
  }
  co_return known;
}

}  // namespace dockherd::engine_api
