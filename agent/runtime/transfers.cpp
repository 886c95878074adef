#include "agent/runtime/transfers.hpp"

#include "docker_client/docker_codec.hpp"
#include "docker_client/output_frames.hpp"
#include "engine_api/images/archive_stream.hpp"
#include "engine_api/images/build_progress.hpp"
#include "engine_api/images/image_copy.hpp"

namespace dockherd::agent {

namespace {

asio::awaitable<Result<void>> pipe_archive(engine_api::ApiContext& api,
                                           engine_api::FoundContainer from, std::string what,
                                           engine_api::HerdNode to, http::RequestHead head,
                                           engine_api::TarFilter::Keeps keeps,
                                           std::uint64_t& bytes) {
  const std::string &source = from.node.view.name, &target = to.view.name;
  http::UpstreamCall download(api.upstreams, engine_api::upstream_of(api, from.node));
  http::UpstreamCall upload(api.upstreams, engine_api::upstream_of(api, to));
  auto done = co_await engine_api::begin_download(api, from.node, download,
                                                  "/containers/" + from.id + what);
  if (!done) co_return of_host(source, done.error());
  head.headers = {{"Content-Type", "application/x-tar"}, {"Transfer-Encoding", "chunked"}};
  engine_api::add_node_header(to, head.headers);
  done = co_await upload.send(std::move(head), "", api.clock.now() + limits::host_connect_timeout);
  if (!done) co_return of_host(target, done.error());
  engine_api::TarFilter filter(std::move(keeps));
  std::string piece;
  download.decode_into(&piece, limits::stream_piece_bytes);
  bool is_taken = true;
  while (is_taken) {
    download.connection()->arm(engine_api::longest_walk);
    const std::string_view raw = co_await download.read_raw();
    std::string kept = filter.feed(piece);
    piece.clear();
    if (raw.empty() || filter.is_garbled()) break;
    bytes += kept.size();
    if (!kept.empty())
      is_taken = co_await engine_api::write_chunk(upload.connection(), std::move(kept));
  }
  download.connection()->disarm();
  const Error incomplete =
      of_host(source, Error(errc::daemon_lost, "its files were not read completely"));
  if (is_taken && !filter.is_whole()) co_return incomplete;
  if (is_taken) co_await engine_api::write_chunk(upload.connection(), "");
  done = co_await upload.read_final_head(api.clock.now() + engine_api::longest_walk);
  if (!done) co_return of_host(target, done.error());
  auto answer =
      co_await upload.read_whole(limits::refusal_bytes, api.clock.now() + limits::refusal_timeout);
  if (!answer) co_return of_host(target, answer.error());
  if (!answer->ok()) co_return refusal_by(target, std::move(*answer));
  if (!filter.is_whole()) co_return incomplete;
  // An import reports its failure in an answer of 200.
  if (const auto failure = docker_client::pull_failure(answer->body))
    co_return of_host(target, Error(errc::declined, *failure));
  co_return done;
}

}  // namespace

asio::awaitable<Result<void>> transfer_image(engine_api::ApiContext& api, engine_api::HerdNode from,
                                             std::vector<engine_api::HerdNode> to,
                                             std::string image) {
  const auto copy = std::make_shared<engine_api::ImageCopy>(
      api, from, to, "", std::vector(1, engine_api::with_tag(image)));
  co_await engine_api::ImageCopy::run(copy);
  if (copy->failures().empty()) co_return Result<void>();
  co_return Error(errc::declined, engine_api::failures_text(copy->failures()));
}

asio::awaitable<Result<void>> transfer_archive(engine_api::ApiContext& api,
                                               engine_api::FoundContainer from, std::string what,
                                               engine_api::FoundContainer to, std::string folder,
                                               engine_api::TarFilter::Keeps keeps,
                                               std::uint64_t& bytes) {
  http::RequestHead head("PUT", "/containers/" + to.id + "/archive?path=" + folder);
  return pipe_archive(api, std::move(from), std::move(what), std::move(to.node), std::move(head),
                      std::move(keeps), bytes);
}

asio::awaitable<Result<void>> transfer_as_image(engine_api::ApiContext& api,
                                                engine_api::FoundContainer from,
                                                engine_api::HerdNode to, std::string image,
                                                std::uint64_t& bytes) {
  http::RequestHead head("POST", "/images/create?fromSrc=-&repo=" + image);
  return pipe_archive(
      api, std::move(from), "/export", std::move(to), std::move(head),
      [](const std::string&) { return true; }, bytes);
}

asio::awaitable<Result<std::shared_ptr<http::UpstreamCall>>> attach_to(engine_api::ApiContext& api,
                                                                       engine_api::HerdNode host,
                                                                       std::string container) {
  http::RequestHead head("POST",
                         "/containers/" + container + "/attach?stream=1&stdin=1&stdout=1&stderr=1");
  head.headers = {{"Content-Length", "0"}, {"Connection", "Upgrade"}, {"Upgrade", "tcp"}};
  engine_api::add_node_header(host, head.headers);
  auto streams =
      std::make_shared<http::UpstreamCall>(api.upstreams, engine_api::upstream_of(api, host));
  auto done =
      co_await streams->send(std::move(head), "", api.clock.now() + limits::host_connect_timeout);
  if (done) done = co_await streams->read_final_head(api.clock.now() + engine_api::longest_walk);
  if (!done) co_return of_host(host.view.name, done.error());
  if (streams->head().result_int() == 101) co_return streams;
  auto refusal = co_await streams->read_whole(limits::refusal_bytes, api.task_deadline());
  co_return refusal ? refusal_by(host.view.name, std::move(*refusal))
                    : of_host(host.view.name, refusal.error());
}

asio::awaitable<Result<std::string>> read_small_file(engine_api::ApiContext& api,
                                                     std::string container, std::string path) {
  auto found = co_await api.herd.find(container);
  if (!found) co_return found.error();
  http::UpstreamCall download(api.upstreams, engine_api::upstream_of(api, found->node));
  if (auto done = co_await engine_api::begin_download(
          api, found->node, download, "/containers/" + container + "/archive?path=" + path);
      !done)
    co_return done.error();
  auto archive = co_await download.read_whole(limits::refusal_bytes, api.task_deadline());
  if (!archive) co_return archive.error();
  co_return std::move(archive->body);
}

namespace {

asio::awaitable<Result<void>> read_from_own_daemon(engine_api::ApiContext& api, std::string target,
                                                   std::string what, OutputSink sink) {
  const engine_api::HerdNode self = api.herd.self();
  std::string piece;
  http::UpstreamCall download(api.upstreams, engine_api::upstream_of(api, self));
  auto done = co_await engine_api::begin_download(api, self, download, target);
  if (!done) co_return done;
  download.decode_into(&piece, limits::upstream_response_bytes);
  for (bool goes_on = true; goes_on && done;) {
    const std::string_view arrived = co_await download.read_raw();
    goes_on = !arrived.empty();
    done = co_await sink(piece);
    piece.clear();
  }
  if (done && !download.complete()) co_return Error(errc::daemon_lost, what + " broke off");
  co_return done;
}

}  // namespace

asio::awaitable<Result<void>> read_output(engine_api::ApiContext& api, std::string container,
                                          OutputSink sink) {
  docker_client::OutputFrames frames;
  std::string text;
  const OutputSink without_frames = [&frames, &text, &sink](std::string_view framed) {
    text.clear();
    while (const auto piece = frames.next(framed)) text += piece->bytes;
    return sink(text);
  };
  co_return co_await read_from_own_daemon(
      api, "/containers/" + container + "/logs?stdout=1&stderr=1", "the log", without_frames);
}

asio::awaitable<Result<void>> read_archive(engine_api::ApiContext& api, std::string container,
                                           std::string path, OutputSink sink) {
  co_return co_await read_from_own_daemon(api, "/containers/" + container + "/archive?path=" + path,
                                          "the archive", sink);
}

}  // namespace dockherd::agent
