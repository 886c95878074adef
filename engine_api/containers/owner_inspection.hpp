// Gets a container's inspection, unchanged, from the daemon of another host through its agent: for
// the JSON actions.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <optional>
#include <string>

#include "docker_client/docker.hpp"
#include "engine_api/herd/api_context.hpp"

namespace dockherd::engine_api {

/// An agent sends this header to another to get the daemon's answer unchanged, without the herd's
/// additions.
inline constexpr std::string_view unchanged_header = "X-Dockherd-Unchanged";

/// Whether this request asks for that. Only agents may.
bool wants_unchanged(const ApiRequest& request);

/// Asks another host's daemon by HTTP, which is faster than by the bus.
class OwnerInspection {
 public:
  explicit OwnerInspection(ApiContext& context) : context_(context) {}

  /// The daemon's answer when the container is there and `caller` may see it. Otherwise nothing:
  /// the action then asks by the bus, and that answer says why. Takes at most half of the time
  /// until `deadline`.
  asio::awaitable<std::optional<docker_client::DockerResponse>> ask(std::string id,
                                                                    trust::Principal caller,
                                                                    TimePoint deadline);

 private:
  ApiContext& context_;
};

}  // namespace dockherd::engine_api
