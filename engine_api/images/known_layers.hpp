// How many of an image's layers a host has already.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <optional>
#include <string>
#include <vector>
#include "engine_api/herd/api_context.hpp"
#include "engine_api/images/layer_filter.hpp"

namespace dockherd::engine_api {

/// Answers POST /images/layers for other agents. Docker tells an image's layers in its
/// inspection only, so they are remembered for as long as the daemon has the image.
class KnownLayers {
 public:
  explicit KnownLayers(ApiContext& context) : context_(context) {}

  asio::awaitable<void> serve(ApiRequest& request);

 private:
  asio::awaitable<bool> read_images();

  ApiContext& context_;
  std::map<std::string, Layers> images_;  // By id.
};

/// What a host need not be sent.
struct KnownBase {
  std::size_t layers = 0;          ///< From the bottom up, with the classic image store.
  std::vector<std::string> files;  ///< Of the archive, with containerd's.
};

/// For each host; nothing when it does not answer.
asio::awaitable<std::vector<std::optional<KnownBase>>> ask_known_layers(ApiContext& context,
                                                                        std::vector<HerdNode> hosts,
                                                                        Layers layers);

}  // namespace dockherd::engine_api
