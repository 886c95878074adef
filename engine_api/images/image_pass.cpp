#include "engine_api/images/image_pass.hpp"

#include <fmt/format.h>
#include <algorithm>
#include "base/parallel.hpp"
#include "engine_api/herd/herd_calls.hpp"

namespace dockherd::engine_api {

namespace {

/// An empty chunk ends the body. A host that takes no more bytes has refused the image, is gone, or
/// hangs. It gets no more, so that the others need not wait; its answer has the reason.
asio::awaitable<void> write_chunk(ImagePass::Way& way, std::string bytes) {
  const std::string size = fmt::format("{:x}\r\n", bytes.size());
  bytes += "\r\n";
  const auto connection = way.chain.connection();
  way.is_open = co_await connection->write(size, bytes, limits::http_write_timeout);
}

}  // namespace

ImagePass::ImagePass(ApiContext& context, HerdNode source)
    : context_(context),
      source_(std::move(source)),
      save_(context.upstreams, upstream_of(context, source_)) {}

void ImagePass::add(std::vector<HerdNode> hosts, std::set<std::string> left_out) {
  ways_.push_back({ImageChain(context_, std::move(hosts)), TarFilter(std::move(left_out))});
}

void ImagePass::close() {
  if (save_.connected()) save_.connection()->close();
  for (Way& way : ways_) way.chain.close();
}

asio::awaitable<Result<void>> ImagePass::send(std::shared_ptr<ImagePass> pass,
                                              std::vector<std::string> images) {
  auto opened = co_await pass->open_source(std::move(images));
  if (!opened) co_return opened;
  const http::HeaderList framing{{"Transfer-Encoding", "chunked"}};
  IndexedTask each = [pass, framing](std::size_t index) -> asio::awaitable<void> {
    Way& way = pass->ways_[index];
    co_await way.chain.open(framing);
    way.is_open = way.chain.connection() != nullptr;
  };
  co_await for_each_index(pass->context_.tasks, "image to hosts", pass->ways_.size(),
                          limits::hosts_at_once, std::move(each));
  co_await pass->pump();
  co_return opened;
}

asio::awaitable<Result<void>> ImagePass::open_source(std::vector<std::string> images) {
  Query query;
  for (std::string& image : images) query.emplace_back("names", std::move(image));
  http::RequestHead head("GET", "/images/get?" + format_query(query));
  add_node_header(source_, head.headers);
  auto done =
      co_await save_.send(std::move(head), "", context_.clock.now() + limits::host_connect_timeout);
  if (done) done = co_await save_.read_final_head(TimePoint::max());
  if (!done) co_return done;
  if (save_.head().result_int() != 200) {
    auto refusal = co_await save_.read_whole(limits::refusal_bytes, context_.task_deadline());
    if (!refusal) co_return refusal.error();
    const HostAnswer answer{source_.view.name, refusal->status, std::move(refusal->body)};
    co_return Error(errc::docker_refused, failure_of(answer).message).at_node(source_.view.name);
  }
  if (save_.ends_with_connection()) {
    co_return Error(errc::daemon_lost, source_.view.name + " does not say where the image ends");
  }
  co_return done;
}

asio::awaitable<void> ImagePass::pump() {
  std::string piece;
  save_.decode_into(&piece, limits::stream_piece_bytes);
  while (std::any_of(ways_.begin(), ways_.end(), [](const Way& way) { return way.is_open; })) {
    const std::string_view raw = co_await save_.read_raw();
    if (raw.empty()) break;
    for (Way& way : ways_) {
      std::string kept = way.filter.feed(piece);
      if (way.is_open && !kept.empty()) co_await write_chunk(way, std::move(kept));
    }
    piece.clear();
  }
  save_.decode_into(nullptr, 0);
  for (Way& way : ways_) {
    if (way.is_open && save_.complete()) {
      co_await write_chunk(way, "");
    } else if (way.is_open) {
      way.chain.close();  // Half an image must not be taken for a whole one.
    }
  }
}

}  // namespace dockherd::engine_api
