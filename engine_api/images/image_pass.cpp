#include "engine_api/images/image_pass.hpp"

#include <algorithm>
#include "base/parallel.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/images/archive_stream.hpp"

namespace dockherd::engine_api {

ImagePass::ImagePass(ApiContext& context, HerdNode source)
    : context_(context),
      source_(std::move(source)),
      save_(context.upstreams, upstream_of(context, source_)) {}

void ImagePass::add(std::vector<HerdNode> hosts, std::set<std::string> left_out) {
  TarFilter::Keeps keeps;
  if (!left_out.empty()) {
    keeps = [files = std::move(left_out)](const std::string& name) {
      return !files.contains(name);
    };
  }
  ways_.push_back({ImageChain(context_, std::move(hosts)), TarFilter(std::move(keeps))});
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
  return begin_download(context_, source_, save_, "/images/get?" + format_query(query));
}

/// A host that takes no more bytes has refused the image, is gone, or hangs. It gets no more, so
/// that the others need not wait; its answer has the reason.
asio::awaitable<void> ImagePass::pump() {
  std::string piece;
  save_.decode_into(&piece, limits::stream_piece_bytes);
  while (std::ranges::any_of(ways_, [](const Way& way) { return way.is_open; })) {
    const std::string_view raw = co_await save_.read_raw();
    if (raw.empty()) break;
    for (Way& way : ways_) {
      std::string kept = way.filter.feed(piece);
      if (way.is_open && !kept.empty())
        way.is_open = co_await write_chunk(way.chain.connection(), std::move(kept));
    }
    piece.clear();
  }
  save_.decode_into(nullptr, 0);
  for (Way& way : ways_) {
    if (way.is_open && save_.complete()) {
      co_await write_chunk(way.chain.connection(), "");
    } else if (way.is_open) {
      way.chain.close();  // Half an image must not be taken for a whole one.
    }
  }
}

}  // namespace dockherd::engine_api
