// Builds and imports: one host makes the image, then all schedulable hosts get it.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>
#include <vector>

#include "engine_api/herd/api_context.hpp"
#include "engine_api/images/build_progress.hpp"
#include "engine_api/images/buildkit_calls.hpp"
#include "engine_api/images/image_copy.hpp"
#include "http/upstream_call.hpp"

namespace dockherd::engine_api {

/// Serves POST /build, and POST /images/create when it is an import: if each host imported the same
/// files, each would make an image with another id.
class BuildCalls {
 public:
  BuildCalls(ApiContext& context, const BuildKitCalls& buildkit)
      : context_(context), buildkit_(buildkit) {}

  asio::awaitable<void> serve(ApiRequest& request);

 private:
  asio::awaitable<void> build(ApiRequest& request, HerdNode builder, std::vector<HerdNode> others);
  /// After an error nothing has been answered yet. True: the whole progress has reached the client.
  asio::awaitable<Result<bool>> pass_build(ApiRequest& request, http::UpstreamCall& call,
                                           const HerdNode& builder, BuildProgress& progress);
  asio::awaitable<bool> pass_progress(ApiRequest& request, http::UpstreamCall& call,
                                      BuildProgress& progress);
  asio::awaitable<std::string> spread(ApiRequest& request, HerdNode builder,
                                      std::vector<HerdNode> others, const BuildProgress& progress);

  ApiContext& context_;
  const BuildKitCalls& buildkit_;
};

}  // namespace dockherd::engine_api
