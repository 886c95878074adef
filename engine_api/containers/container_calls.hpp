// Calls about one container or one exec, which are answered by the daemon that has it.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <list>
#include <string>
#include <unordered_map>

#include "engine_api/herd/api_context.hpp"
#include "engine_api/images/image_ids.hpp"

namespace dockherd::engine_api {

/// Whether a healthy host answers the call soon, so that the call gets a deadline. For other calls
/// a client may wait as long as it likes. An inspection that asks for sizes is one of these: it
/// walks the container's files. Pure.
bool is_brief(const DockerRoute& route);

/// Finds the host that has the container, and passes the call on. That host passes it to
/// its daemon and updates its lists with what the call has changed. For a caller who may touch only
/// their own things, it first asks its daemon who owns the container, and then uses the container's
/// id: by then another container may have the name.
class ContainerCalls {
 public:
  ContainerCalls(ApiContext& context, const ImageIds& images)
      : context_(context), images_(images) {}

  /// On the host that the client has asked: finds the host that has `route.name`, or the exec.
  asio::awaitable<void> serve(ApiRequest& request);
  asio::awaitable<void> serve_exec(ApiRequest& request);
  asio::awaitable<void> commit(ApiRequest& request);

  /// On the host to which another agent has passed the call.
  asio::awaitable<void> serve_here(ApiRequest& request);

 private:
  asio::awaitable<void> rename(ApiRequest& request, FoundContainer container);
  asio::awaitable<void> pass_to(ApiRequest& request, FoundContainer container, std::string target);
  asio::awaitable<void> pass_to_daemon(ApiRequest& request, std::string target, std::string id);
  // owned_calls.cpp
  asio::awaitable<void> pass_if_own(ApiRequest& request, std::string id);
  asio::awaitable<bool> is_own(const ApiRequest& request, FoundContainer container);
  asio::awaitable<void> pass_checked_body(ApiRequest& request, std::string target, std::string id);
  asio::awaitable<void> answer_not_own(ApiRequest& request);
  asio::awaitable<Result<HerdNode>> owner_of_exec(const ApiRequest& request);
  void remember_exec(const std::string& body, const std::string& node);

  ApiContext& context_;
  const ImageIds& images_;
  // Exec id -> host, the latest first. Only a cache: for an unknown exec all hosts are asked.
  std::list<std::pair<std::string, std::string>> execs_;
  std::unordered_map<std::string, decltype(execs_)::iterator> exec_index_;
};

}  // namespace dockherd::engine_api
