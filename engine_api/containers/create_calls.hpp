// POST /containers/create: the herd chooses the host.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>

#include "engine_api/containers/host_finder.hpp"
#include "engine_api/herd/api_context.hpp"
#include "placement/create_rules.hpp"

namespace dockherd::engine_api {

/// Reads the rules of a create body, and has the container made on one of the hosts that
/// fit. The herd's placement chooses which one.
class CreateCalls {
 public:
  CreateCalls(ApiContext& context, HostFinder& hosts) : context_(context), hosts_(hosts) {}

  asio::awaitable<void> serve(ApiRequest& request);

 private:
  asio::awaitable<void> name_networks(json& body, placement::CreateRules& rules);
  asio::awaitable<void> name_endpoints(json& body);
  asio::awaitable<std::string> former_host(std::string name);
  Result<void> take_network_scopes(json& body, placement::CreateRules& rules) const;
  Result<void> check(const ApiRequest& request, json& body) const;
  asio::awaitable<void> let_daemon_refuse(ApiRequest& request, std::string body);
  asio::awaitable<Result<RepeatedCreate>> begin_once(ApiRequest& request, const json& body,
                                                     CreateOrder& order);
  asio::awaitable<CreateAnswer> place(ApiRequest& request, json body, placement::CreateRules rules);
  asio::awaitable<CreateAnswer> create_with_image(CreateOrder order);

  ApiContext& context_;
  HostFinder& hosts_;
};

}  // namespace dockherd::engine_api
