// One id for one image, although hosts with different image stores give it different ones.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine_api/herd/api_context.hpp"

namespace dockherd::engine_api {

/// Sorts the agents: those with the newest Docker first, then by name. Where hosts may give
/// different answers about the same thing, all agents use that of the first in this order. Pure.
std::vector<HerdNode> in_order_of_trust(std::vector<HerdNode> nodes);

/// Whether a host with this storage driver has containerd's image store. Pure.
bool is_store_of_containerd(const std::string& driver);

/// Whether two hosts with these storage drivers may have different ids for one image: containerd's
/// image store makes ids in another way. Pure.
bool have_different_ids(const std::string& driver, const std::string& other);

/// The first few of the hosts before this one in in_order_of_trust(); none when all of them have
/// the same kind of image store as this one. Pure.
std::vector<HerdNode> more_trusted(std::vector<HerdNode> nodes);

/// GET /images/json of a host.
struct ImageList {
  std::string_view text;
  bool may_have_other_ids = false;  ///< See have_different_ids().
};

/// Maps the ids of one host's images to the ids that the same images have on the first host of
/// `trusted` that has them; equal ids are left out. Two images are the same when they have a name
/// in common and were created in the same second. Pure.
std::map<std::string, std::string> shown_ids(std::string_view own_list,
                                             const std::vector<ImageList>& trusted);

/// In what this agent's daemon says of its containers, replaces each image id by the one
/// that every agent shows: that of the first host in order of trust that has the image. Ids differ
/// because Docker's old image store makes them from an image's configuration and containerd's from
/// its manifest, and upgraded hosts keep the old store.
/// Lifecycle: start() once; ends with the tasks of the context. Sends no requests as long as all
/// hosts have the same kind of store.
class ImageIds {
 public:
  explicit ImageIds(ApiContext& context) : context_(context) {}

  void start();

  /// Changes whenever an id to show changes.
  std::uint64_t version() const { return version_; }
  bool all_alike() const { return shown_.empty(); }
  /// Replace the member "ImageID" of each container in Docker's list, or "Image" of an inspection.
  std::string in_list(std::string list) const {
    return all_alike() ? std::move(list) : reworded(list, "\"ImageID\":\"");
  }
  std::string in_inspection(std::string body) const {
    return all_alike() ? std::move(body) : reworded(body, "\"Image\":\"");
  }

 private:
  asio::awaitable<void> follow();
  asio::awaitable<void> look();
  std::string reworded(std::string_view text, std::string_view key) const;

  ApiContext& context_;
  std::map<std::string, std::string> shown_;  // By our own daemon's id.
  std::string compared_;  // The other hosts and our own list at the last comparison.
  TimePoint look_again_{};
  Duration pause_{};
  std::uint64_t version_ = 0;
};

}  // namespace dockherd::engine_api
