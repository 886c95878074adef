// Before a create: whether this host's image of that name is the right one to run.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "agent/state/herd.hpp"
#include "base/shared_end.hpp"
#include "docker_client/docker.hpp"
#include "engine_api/herd/api_context.hpp"

namespace dockherd::agent {

/// Owned by ActionExecutor. Its work runs in herd.tasks.
class ImageCheck {
 public:
  ImageCheck(Herd& herd, docker_client::Docker& docker, engine_api::ApiContext& api)
      : herd_(herd), docker_(docker), api_(api) {}

  /// Replaces the image if the tag means another one in the herd, and then returns a sentence for
  /// the user. Fails with image_pulling when the copy still goes on at `until`.
  asio::awaitable<Result<std::string>> bring_up_to_date(std::string image, TimePoint until);

  /// The inspection of the image that would replace it, and else null. Asks the other hosts again,
  /// and so does the next bring_up_to_date().
  asio::awaitable<json> replacement_of(std::string image);

  /// Why the container should run on another host: the image is for an architecture that such a
  /// host has and this one has not.
  asio::awaitable<std::optional<std::string>> why_not_here(std::string image, TimePoint deadline);

 private:
  struct Comparison {
    std::shared_ptr<SharedEnd> end;
    std::uint64_t returns = 0;  // Herd::returns when it began.
    TimePoint began{};
    std::optional<Result<std::string>> source = {};
  };
  asio::awaitable<void> compare(std::string image, std::shared_ptr<Comparison> comparison);

  Herd& herd_;
  docker_client::Docker& docker_;
  engine_api::ApiContext& api_;
  std::map<std::string, std::shared_ptr<Comparison>> comparisons_;  // By the image.
};

}  // namespace dockherd::agent
