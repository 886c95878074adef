// Calls about the daemon as a whole: the herd answers as if it were one daemon.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>
#include <vector>

#include "engine_api/herd/api_context.hpp"
#include "engine_api/herd/herd_calls.hpp"

namespace dockherd::engine_api {

class SystemCalls {
 public:
  explicit SystemCalls(ApiContext& context) : context_(context) {}

  asio::awaitable<void> ping(ApiRequest& request);
  asio::awaitable<void> version(ApiRequest& request);
  asio::awaitable<void> info(ApiRequest& request);
  asio::awaitable<void> prune(ApiRequest& request);
  asio::awaitable<void> disk_usage(ApiRequest& request);

  /// For another host: this daemon's information, and the resources reserved for its containers.
  asio::awaitable<void> info_here(ApiRequest& request);
  /// For another host: prunes this daemon and updates this host's list of containers.
  asio::awaitable<void> prune_here(ApiRequest& request);

 private:
  asio::awaitable<Result<http::WholeResponse>> own_call(ApiRequest& request, Duration longest);
  void note_pruned(const std::string& body);

  ApiContext& context_;
  std::vector<HostAnswer> versions_;  // Cached for a moment, as each costs a daemon 5 ms.
  TimePoint versions_at_ = TimePoint::min();
  std::size_t versions_of_ = 0;  // How many hosts the herd had then.
};

}  // namespace dockherd::engine_api
