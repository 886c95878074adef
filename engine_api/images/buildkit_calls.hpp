// Builds by BuildKit: all connections of a client go to one daemon, then all hosts get the image.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <string>

#include "engine_api/herd/api_context.hpp"
#include "engine_api/images/built_images.hpp"

namespace dockherd::engine_api {

/// Constraints for the host that builds, like "node==h2", separated by commas. They are in a header
/// because we do not read the messages between client and BuildKit, where the build arguments are.
inline constexpr std::string_view constraint_header = "X-Dockherd-Constraint";

/// POST /grpc, where the client calls BuildKit, POST /session, where BuildKit calls the client, and
/// POST /build/cancel.
class BuildKitCalls {
 public:
  explicit BuildKitCalls(ApiContext& context) : context_(context), images_(context) {}

  asio::awaitable<void> serve(ApiRequest& request);
  /// Serves a request that another host has passed to this one, which it has chosen as builder.
  asio::awaitable<void> serve_here(ApiRequest& request);

  /// The host that builds for this client.
  Result<HerdNode> builder_for(const ApiRequest& request) const;

 private:
  asio::awaitable<void> pass_to(ApiRequest& request, HerdNode node);

  ApiContext& context_;
  BuiltImages images_;
  /// All connections of a build must reach the same daemon, even if a better one joins meanwhile.
  std::string builder_;      // Id of the host that builds.
  std::size_t streams_ = 0;  // Connections open to it.
};

}  // namespace dockherd::engine_api
