// dockherd's own paths on one screen: which are served beside the actions and Docker's API. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace dockherd::herd_api {

enum class HerdCall {
  live,          ///< GET /livez: the event loop runs.
  ready,         ///< GET /readyz: it can be given work.
  web_root,      ///< GET /ui: redirects to /ui/.
  web,           ///< GET /ui/…: the web UI's files.
  events,        ///< GET /herd/events: of all hosts, as a stream.
  console,       ///< GET /herd/exec: a program in any container, by a WebSocket.
  port,          ///< GET /herd/port: a TCP connection to a container.
  metrics,       ///< GET /metrics: this host and its containers, for Prometheus.
  openapi,       ///< GET /openapi.json: all of this and the actions, for programs.
  wrong_method,  ///< The path is ours, but not with this method: 405 and allowed_methods().
  none,          ///< Not ours: Docker's API has it, or nobody.
};

/// `target` as received (RFC 9112, 3.2). HEAD is as GET.
HerdCall find_herd_route(std::string_view method, std::string_view target);

/// All paths, each once for each of its methods; one with '/' at its end stands for all below it.
struct HerdRoute {
  std::string_view method;
  std::string_view path;
  HerdCall call;
};
std::span<const HerdRoute> herd_routes();

/// "GET, HEAD": the value of Allow for that target, empty when it is not ours.
std::string allowed_methods(std::string_view target);

}  // namespace dockherd::herd_api
