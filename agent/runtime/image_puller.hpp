// Pulls images that a create found missing: once per image however many creates wait for it, and
// not again at once after a failure.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "agent/state/herd.hpp"
#include "base/shared_end.hpp"
#include "docker_client/docker.hpp"

namespace dockherd::engine_api {
struct ApiContext;
}

namespace dockherd::agent {

/// A pull runs in the herd's tasks with a deadline of its own, because Docker aborts a pull whose
/// client disconnects. So it goes on when its callers stop waiting, and later callers join it.
class ImagePuller {
 public:
  ImagePuller(Herd& herd, docker_client::Docker& docker, engine_api::ApiContext& api)
      : herd_(herd), docker_(docker), api_(api) {}

  /// Success when the image was pulled. Fails with image_pulling when the pull still goes on at
  /// `until`, else with why there will be no image. No container is touched in any case.
  asio::awaitable<Result<void>> pull(std::string image, docker_client::Headers headers,
                                     TimePoint until);

  /// Why a pull of the image has just failed. Its docker_status is from 401 to 404 when no host has
  /// the image and the registry has refused it; its code is peer_lost when a host has it.
  std::optional<Error> failure_of(const std::string& image) const;

 private:
  struct Pull {
    Pull(const asio::any_io_executor& executor, docker_client::Headers credentials)
        : headers(std::move(credentials)), end(std::make_shared<SharedEnd>(executor)) {}

    docker_client::Headers headers;
    std::shared_ptr<SharedEnd> end;
    std::optional<Result<void>> result;
    TimePoint at{};
  };
  using Pulls = std::map<std::string, std::shared_ptr<Pull>>;

  /// Ends a pull, however its coroutine ends.
  class Ending {
   public:
    Ending(ImagePuller& puller, std::string key, std::shared_ptr<Pull> pull)
        : puller_(puller), key_(std::move(key)), pull_(std::move(pull)) {}
    ~Ending();
    Ending(const Ending&) = delete;
    Ending& operator=(const Ending&) = delete;

   private:
    ImagePuller& puller_;
    std::string key_;
    std::shared_ptr<Pull> pull_;
  };

  std::shared_ptr<Pull> start(const std::string& key, std::string image,
                              docker_client::Headers headers);
  asio::awaitable<void> run(std::string key, std::shared_ptr<Pull> pull, std::string image);
  asio::awaitable<Result<void>> fetch(std::string image, docker_client::Headers headers);
  asio::awaitable<Result<void>> ask_daemon(std::string image, docker_client::Headers headers);
  std::size_t running() const;

  Herd& herd_;
  docker_client::Docker& docker_;
  engine_api::ApiContext& api_;
  Pulls pulls_;  // Running and failed pulls, by the target of the request.
};

}  // namespace dockherd::agent
