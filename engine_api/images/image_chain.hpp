// One upload of an image's archive to a row of hosts. Each gives what it gets to its daemon and to
// the next host at once, so nobody sends it twice.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <memory>
#include <optional>
#include <vector>
#include "engine_api/herd/api_context.hpp"
#include "engine_api/herd/host_failures.hpp"
#include "http/upstream_call.hpp"

namespace dockherd::engine_api {

/// The ids of so many hosts fit into a request's head.
inline constexpr std::size_t longest_chain = 300;

/// Agents of 0.1.0 take images for their own daemon only.
inline bool passes_images_on(const HerdNode& node) {
  return node.is_after_0_1;
}

/// Why a daemon has not loaded an image, by its answer; nothing when it has. Pure.
std::optional<HostFailure> load_failure(const HostAnswer& answer);

/// Lifecycle: open(), write the archive to connection(), then answers().
class ImageChain {
 public:
  /// Several `hosts` must all pass images on, and this agent must not be among them.
  ImageChain(ApiContext& context, std::vector<HerdNode> hosts);

  /// Connects to the first host that can be reached. `framing` are the headers that say how the
  /// body ends.
  asio::awaitable<void> open(http::HeaderList framing);
  /// Null when no host was reached.
  std::shared_ptr<http::Connection> connection() const;
  void close();

  /// What each daemon has answered, in the order of hosts(). Hosts behind a broken link get its
  /// error.
  asio::awaitable<std::vector<HostAnswer>> answers();
  const std::vector<HerdNode>& hosts() const { return hosts_; }

 private:
  asio::awaitable<HostAnswer> first_answer();

  ApiContext& context_;
  std::vector<HerdNode> hosts_;
  std::vector<HostAnswer> unreached_;  // The first hosts; call_ leads to the one after them.
  std::unique_ptr<http::UpstreamCall> call_;
};

/// The headers of a request that say how its body ends.
http::HeaderList framing_of(const http_api::Exchange& exchange);

/// The hosts whose ids the query has under `key`, in that order: each once, and not this one.
std::vector<HerdNode> other_nodes(const ApiContext& context, const Query& query,
                                  std::string_view key);

/// POST /images/chain?next=ID&next=ID, by another agent: this host is one link.
asio::awaitable<void> serve_link(ApiContext& context, ApiRequest& request);

}  // namespace dockherd::engine_api
