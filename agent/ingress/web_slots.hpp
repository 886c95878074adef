// HAProxy's servers for HTTP routes. Each name has some more servers than containers, so that
// most changes need no new configuration, which would leave an old process to its open connections.
// Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "agent/ingress/ingress_plan.hpp"

namespace dockherd::agent {

class WebSlots {
 public:
  /// A server of HAProxy's, with the container that it is used for now.
  using Slots = std::vector<std::optional<IngressTarget>>;

  WebSlots() = default;
  /// As a running HAProxy has them.
  WebSlots(std::map<std::string, Slots> web, std::map<std::string, Slots> own_web)
      : web_(std::move(web)), own_web_(std::move(own_web)) {}

  /// Returns commands for HAProxy that bring it up to date. Nothing: it needs a new configuration.
  std::optional<std::vector<std::string>> change(const WebRoutes& web, const WebRoutes& own_web);

  /// By HTTP route. Requests that other hosts' ingresses pass on use only the second ones.
  const std::map<std::string, Slots>& web() const { return web_; }
  const std::map<std::string, Slots>& own_web() const { return own_web_; }

  /// HAProxy's name for the servers of a route.
  static std::string backend(std::string_view kind, std::string_view name);

 private:
  std::map<std::string, Slots> web_;
  std::map<std::string, Slots> own_web_;
};

}  // namespace dockherd::agent
