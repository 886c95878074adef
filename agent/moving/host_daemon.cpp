#include "agent/moving/host_daemon.hpp"

#include <algorithm>
#include "agent/verbs/verbs.hpp"
#include "base/run_both.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/herd/host_failures.hpp"
#include "engine_api/images/archive_stream.hpp"

namespace dockherd::agent {

namespace {

/// A stop waits for the container's grace time; other calls may walk the disk.
constexpr auto longest_change = longest_grace + engine_api::longest_walk;
constexpr std::chrono::milliseconds presence_look{500};

Error refusal_by(const std::string& host, http::WholeResponse response) {
  const engine_api::HostAnswer answer{host, response.status, std::move(response.body)};
  Error error(errc::docker_refused, host + ": " + engine_api::failure_of(answer).message);
  error.docker_status = answer.status;
  return error;
}

/// A host's loss ends the connections to it, but not a try to connect.
asio::awaitable<void> until_it_has_left(engine_api::ApiContext& context, std::string id) {
  for (;;) {
    co_await context.clock.sleep_until(context.clock.now() + presence_look);
    const auto nodes = context.herd.nodes();
    if (std::none_of(nodes.begin(), nodes.end(),
                     [&id](const auto& node) { return node.view.id == id; }))
      co_return;
  }
}

asio::awaitable<void> keep_response(asio::awaitable<Result<http::WholeResponse>> call,
                                    Result<http::WholeResponse>& response) {
  response = co_await std::move(call);
}

}  // namespace

Error HostDaemon::named(Error error) const {
  error.message = name() + ": " + error.message;
  return error;
}

asio::awaitable<Result<std::string>> HostDaemon::call(std::string method, std::string target,
                                                      json body) const {
  const Duration limit =
      target.ends_with("/stop") ? Duration(longest_change) : Duration(engine_api::longest_walk);
  engine_api::NodeCall request(std::move(method), std::move(target));
  if (!body.is_null()) request.body = dump_json(body);
  auto calling =
      engine_api::call_node(*context_, node_, std::move(request), context_->clock.now() + limit);
  Result<http::WholeResponse> response = Error(errc::peer_lost, "its agent has left the herd");
  co_await until_one_ends(keep_response(std::move(calling), response),
                          until_it_has_left(*context_, node_.view.id));
  if (!response) co_return named(response.error());
  if (!response->ok()) co_return refusal_by(name(), std::move(*response));
  co_return std::move(response->body);
}

asio::awaitable<Result<std::string>> HostDaemon::get(std::string target) const {
  return call("GET", std::move(target), json());
}

asio::awaitable<Result<json>> HostDaemon::find(std::string target) const {
  const auto text = co_await get(std::move(target));
  if (text) co_return parse_json(*text);
  if (text.error().docker_status == 404) co_return json();
  co_return text.error();
}

asio::awaitable<Result<void>> HostDaemon::post(std::string target, json body) const {
  const auto answer = co_await call("POST", std::move(target), std::move(body));
  if (!answer) co_return answer.error();
  co_return Result<void>();
}

asio::awaitable<Result<void>> HostDaemon::remove(std::string target) const {
  const auto answer = co_await call("DELETE", std::move(target), json());
  if (!answer && answer.error().docker_status != 404) co_return answer.error();
  co_return Result<void>();
}

asio::awaitable<Result<void>> HostDaemon::copy_archive(std::string source, const HostDaemon& to,
                                                       std::string container,
                                                       engine_api::TarFilter::Keeps keeps,
                                                       std::uint64_t& bytes) const {
  engine_api::ApiContext& context = *context_;
  http::UpstreamCall download(context.upstreams, engine_api::upstream_of(context, node_));
  http::UpstreamCall upload(context.upstreams, engine_api::upstream_of(context, to.node_));
  auto done = co_await engine_api::begin_download(context, node_, download, std::move(source));
  if (!done) co_return named(done.error());
  http::RequestHead head("PUT", "/containers/" + container + "/archive?path=/");
  head.headers = {{"Content-Type", "application/x-tar"}, {"Transfer-Encoding", "chunked"}};
  engine_api::add_node_header(to.node_, head.headers);
  done =
      co_await upload.send(std::move(head), "", context.clock.now() + limits::host_connect_timeout);
  if (!done) co_return to.named(done.error());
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
  const Error incomplete = named(Error(errc::daemon_lost, "its files were not read to their end"));
  if (is_taken && !filter.is_whole()) co_return incomplete;
  if (is_taken) co_await engine_api::write_chunk(upload.connection(), "");
  done = co_await upload.read_final_head(context.clock.now() + engine_api::longest_walk);
  if (!done) co_return to.named(done.error());
  auto answer = co_await upload.read_whole(limits::refusal_bytes,
                                           context.clock.now() + limits::refusal_timeout);
  if (!answer) co_return to.named(answer.error());
  if (!answer->ok()) co_return refusal_by(to.name(), std::move(*answer));
  if (!filter.is_whole()) co_return incomplete;
  co_return done;
}

}  // namespace dockherd::agent
