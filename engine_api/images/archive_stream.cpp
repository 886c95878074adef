#include "engine_api/images/archive_stream.hpp"

#include <fmt/format.h>
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/herd/host_failures.hpp"

namespace dockherd::engine_api {

namespace {

/// A daemon writes all layers of an image to its disk before it sends the first byte.
constexpr std::chrono::hours longest_preparation{1};

}  // namespace

asio::awaitable<Result<void>> begin_download(ApiContext& context, HerdNode host,
                                             http::UpstreamCall& call, std::string target) {
  http::RequestHead head("GET", std::move(target));
  add_node_header(host, head.headers);
  auto done =
      co_await call.send(std::move(head), "", context.clock.now() + limits::host_connect_timeout);
  if (done) done = co_await call.read_final_head(context.clock.now() + longest_preparation);
  if (!done) co_return done;
  if (call.head().result_int() != 200) {
    auto refusal = co_await call.read_whole(limits::refusal_bytes, context.task_deadline());
    if (!refusal) co_return refusal.error();
    const HostAnswer answer{host.view.name, refusal->status, std::move(refusal->body)};
    co_return Error(errc::docker_refused, failure_of(answer).message).at_node(host.view.name);
  }
  if (call.ends_with_connection()) {
    co_return Error(errc::daemon_lost, host.view.name + " does not say where the archive ends");
  }
  co_return done;
}

asio::awaitable<bool> write_chunk(std::shared_ptr<http::Connection> connection, std::string bytes) {
  const std::string size = fmt::format("{:x}\r\n", bytes.size());
  bytes += "\r\n";
  co_return co_await connection->write(size, bytes, limits::http_write_timeout);
}

}  // namespace dockherd::engine_api
