// Copies images that BuildKit has made on this agent's daemon to the other schedulable hosts.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/shared_end.hpp"
#include "engine_api/herd/api_context.hpp"

namespace dockherd::engine_api {

/// Which of the daemon's images are known already to one connection to BuildKit.
struct SeenImages {
  std::int64_t since_nano = 0;  ///< Later events are new.
  /// Image ids by name; an untagged image has its id as its name. Only for a daemon whose events do
  /// not report builds, and only once it has answered.
  std::optional<std::map<std::string, std::string>> ids = {};
};

/// Finds out what BuildKit has made, and copies it. BuildKit tells only its client, in a
/// protocol of its own, but the daemon's events report the image, too, before the client hears that
/// its build is done. For older daemons with containerd's image store, the list of images is
/// compared instead. An image is copied once, however many builds wait for it, even if their
/// clients leave.
class BuiltImages {
 public:
  explicit BuiltImages(ApiContext& context) : context_(context) {}

  /// To be called before a build.
  asio::awaitable<SeenImages> look();
  /// Returns when the other hosts have got or refused all images that are new since `seen`, and
  /// updates `seen`.
  asio::awaitable<void> bring_to_others(SeenImages& seen);

 private:
  class Ending;
  using NamesById = std::map<std::string, std::vector<std::string>>;

  asio::awaitable<NamesById> made_since(SeenImages& seen);
  asio::awaitable<std::optional<std::map<std::string, std::string>>> listed_ids();
  asio::awaitable<void> bring(std::string id, std::vector<std::string> names,
                              std::shared_ptr<SharedEnd> end);

  ApiContext& context_;
  std::map<std::string, std::shared_ptr<SharedEnd>> under_way_;  // By id and names.
};

}  // namespace dockherd::engine_api
