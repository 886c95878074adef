// Reads an image from a daemon once, and writes it to several chains of hosts. The slowest sets the
// pace.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <memory>
#include <vector>
#include "engine_api/images/image_chain.hpp"
#include "engine_api/images/layer_filter.hpp"
#include "engine_api/images/tar_filter.hpp"

namespace dockherd::engine_api {

/// Lifecycle: add() each chain, send() once, then ask each chain for its answers. Shared with the
/// coroutines that connect.
class ImagePass {
 public:
  struct Way {
    ImageChain chain;
    TarFilter filter;
    bool is_open = false;  ///< It takes more of the image.
  };

  ImagePass(ApiContext& context, HerdNode source);

  /// `left_out`: the files of layers that all these hosts have.
  void add(std::vector<HerdNode> hosts, std::set<std::string> left_out);
  /// Fails when the source does not give the images; then no host was called.
  static asio::awaitable<Result<void>> send(std::shared_ptr<ImagePass> pass,
                                            std::vector<std::string> images);
  void close();

  std::vector<Way>& ways() { return ways_; }

 private:
  asio::awaitable<Result<void>> open_source(std::vector<std::string> images);
  asio::awaitable<void> pump();

  ApiContext& context_;
  HerdNode source_;
  http::UpstreamCall save_;
  std::vector<Way> ways_;
};

}  // namespace dockherd::engine_api
