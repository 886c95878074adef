#include "herd_api/herd_service.hpp"

#include <utility>

#include "base/json_reader.hpp"
#include "herd_api/herd_routes.hpp"
#include "herd_api/openapi.hpp"
#include "herd_api/port_tunnel.hpp"
#include "http_api/responses.hpp"
#include "http_api/routes.hpp"

namespace dockherd::herd_api {

namespace {

http::HeaderList with_type(std::string_view content_type) {
  // These answers are true for the moment only, so nobody may cache them.
  return {{"Content-Type", std::string(content_type)}, {"Cache-Control", "no-store"}};
}

asio::awaitable<void> say_wrong_method(http_api::Exchange& exchange) {
  const http_api::ActionReply reply = http_api::http_error_reply(
      405, std::string(exchange.method()) + " is not allowed for this path, which accepts " +
               allowed_methods(exchange.target()));
  http::HeaderList headers = with_type(http_api::json_type);
  headers.emplace_back("Allow", allowed_methods(exchange.target()));
  co_await exchange.respond(reply.status, std::move(headers), reply.body);
}

}  // namespace

asio::awaitable<void> HerdService::serve(http_api::Exchange& exchange) {
  const HerdCall call = find_herd_route(exchange.method(), exchange.target());
  if (call != HerdCall::none) exchange.set_kind(http_api::RequestKind::own);
  switch (call) {
    case HerdCall::live: {
      http::HeaderList headers = with_type(http_api::text_type);
      co_return co_await exchange.respond(200, std::move(headers), "ok\n");
    }
    case HerdCall::ready:
      co_return co_await say_ready(exchange);
    case HerdCall::web_root: {
      WebAnswer answer = web_redirect();
      co_return co_await exchange.respond(answer.status, std::move(answer.headers), answer.body);
    }
    case HerdCall::web: {
      WebAnswer answer =
          find_web_file(context_.web_files, WebRequest{http_api::path_of(exchange.target()),
                                                       exchange.header("Accept-Encoding"),
                                                       exchange.header("If-None-Match")});
      co_return co_await exchange.respond(answer.status, std::move(answer.headers), answer.body);
    }
    case HerdCall::events:
      co_return co_await events_.serve(exchange);
    case HerdCall::console:
      co_return co_await consoles_.serve(exchange);
    case HerdCall::port:
      co_return co_await serve_port_tunnel(context_.api, exchange);
    case HerdCall::metrics:
      co_return co_await metrics_.serve(exchange);
    case HerdCall::openapi: {
      if (openapi_.empty()) openapi_ = dump_json(openapi_document(context_.herd.version())) + "\n";
      http::HeaderList headers = with_type(http_api::json_type);
      co_return co_await exchange.respond(200, std::move(headers), openapi_);
    }
    case HerdCall::wrong_method:
      co_return co_await say_wrong_method(exchange);
    case HerdCall::none:
      co_return co_await context_.docker.serve(exchange);
  }
}

/// An agent is ready once it has listed its daemon's containers: from then on it takes creates, and
/// its lists are complete. Why it is not ready is told only to callers who may use list-nodes.
asio::awaitable<void> HerdService::say_ready(http_api::Exchange& exchange) {
  const bool listed = context_.herd.self().daemon_up;
  const std::string body =
      dump_json(json{{"ready", listed}, {"checks", {{"docker", listed ? "ok" : "down"}}}}) + "\n";
  http::HeaderList headers = with_type(http_api::json_type);
  co_await exchange.respond(listed ? 200 : 503, std::move(headers), body);
}

}  // namespace dockherd::herd_api
