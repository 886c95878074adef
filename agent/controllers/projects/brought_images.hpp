// Remembers which images the herd has pulled and built. The agent that sees it tells all others,
// because they get the same images.
#pragma once

#include "agent/controllers/projects/build_cache.hpp"
#include "agent/controllers/projects/image_cleanup.hpp"
#include "agent/state/host_daemon.hpp"
#include "agent/store/local_store.hpp"

namespace dockherd::agent {

struct BroughtList {
  std::vector<PulledImage> pulled;  ///< The oldest first, in both.
  std::vector<PastBuild> builds;
  std::vector<std::string> claimed;  ///< Only in a notice: names that a user has pulled or loaded.
};
DOCKHERD_JSON_STRUCT(BroughtList, pulled, builds, claimed)

class BroughtImages {
 public:
  BroughtImages(Herd& herd, const Daemons& daemons, LocalStore& local);

  /// Whoever changes it calls save() afterwards.
  BroughtList list;
  void save();

 private:
  /// What the hosts have under one name. Hosts of different architectures have different images.
  struct Versions {
    std::set<std::string> fingerprints;
    std::set<std::string> ids;
    bool is_complete = true;  ///< All hosts have answered.
  };

  asio::awaitable<std::function<void()>> before_request(const engine_api::ApiRequest& request);
  asio::awaitable<std::function<void()>> before_own_pull(std::string image);
  std::function<void()> announcer_of_pull(std::string image, Versions before);
  /// A user has pulled or loaded it, so it stays.
  asio::awaitable<void> leave_to_user(std::string image);
  asio::awaitable<Versions> versions_of(std::string image);
  asio::awaitable<std::set<std::string>> untagged_images(std::vector<engine_api::HerdNode> hosts);
  asio::awaitable<void> announce_pull(std::string image, Versions before);
  void announce(const BroughtList& news);
  void take(const BroughtList& news);
  asio::awaitable<void> load();
  asio::awaitable<void> write();

  Herd& herd_;
  const Daemons& daemons_;
  LocalStore& local_;
  bool is_loaded_ = false, is_saving_ = false;
};

}  // namespace dockherd::agent
