// Brings an image that some host has to the schedulable hosts that lack it.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <memory>
#include <string>
#include "engine_api/herd/api_context.hpp"

namespace dockherd::engine_api {

/// POST /images/copy?name=IMAGE.
asio::awaitable<void> serve_copy(ApiContext& context, ApiRequest& request);

struct SoughtImage {
  bool is_in_herd =
      false;  ///< A host has it. It was sent to the others, unless it is named by its digest.
  bool is_unsure = false;  ///< A host has not said whether it has it.
  /// While this lives, others that seek the image wait: its holder is to pull it. May be null.
  std::shared_ptr<void> turn;
};

/// For creates that lack an image. Many may ask at once, on any hosts: one of them copies or pulls.
asio::awaitable<SoughtImage> seek_image(ApiContext& context, std::string image);

/// Gives this host the image that the tag means in the herd, if it has another one under that name.
/// Returns the host that it came from; empty when there was nothing to do.
asio::awaitable<Result<std::string>> bring_tag_up_to_date(ApiContext& context, std::string image);

/// The inspection of the image that would so replace this host's; empty: none would.
asio::awaitable<std::string> replacing_image(ApiContext& context, std::string image);

}  // namespace dockherd::engine_api
