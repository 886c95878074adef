#include "herd_api/event_feed.hpp"

#include <algorithm>

#include "engine_api/herd/access_guard.hpp"
#include "http_api/responses.hpp"

namespace dockherd::herd_api {

using engine_api::ApiRequest;
using engine_api::EventListener;
using engine_api::EventOrder;

namespace {

/// So often that readers can take silence for a lost connection, and need not ask.
constexpr std::chrono::seconds heartbeat{2};
constexpr std::size_t recent_events = 200;
/// Up to this many events are sent without waiting for a turn.
constexpr std::size_t few_events = 8;
/// How many past events are requested from all hosts together. More than are sent, because one host
/// may have had most of the latest.
constexpr std::size_t asked_events = 1000;

http::HeaderList feed_headers(FeedForm form) {
  return {{"Content-Type", form == FeedForm::server_sent ? "text/event-stream; charset=utf-8"
                                                         : "application/x-ndjson"},
          {"Cache-Control", "no-store"},
          {"X-Accel-Buffering", "no"}};  // Proxies must not buffer the stream.
}

}  // namespace

asio::awaitable<void> EventFeed::serve(http_api::Exchange& exchange) {
  const auto asked = engine_api::find_docker_route("GET", exchange.target());
  const auto feed = read_feed_query(engine_api::parse_query(asked.query),
                                    exchange.header("Last-Event-ID"), exchange.header("Accept"));
  if (!feed) {
    const http_api::ActionReply refusal = http_api::error_reply(feed.error());
    http::HeaderList headers{{"Content-Type", std::string(http_api::json_type)}};
    co_await exchange.respond(refusal.status, std::move(headers), refusal.body);
    co_return;
  }
  const std::size_t hosts = std::max<std::size_t>(context_.herd.nodes().size(), 1);
  const std::size_t past = std::clamp<std::size_t>(asked_events / hosts, 1, recent_events);
  // The same rights apply as to Docker's own events.
  ApiRequest request(
      exchange, engine_api::find_docker_route("GET", "/events?" + feed->as_docker_query(past)));
  const bool admitted = co_await admit(context_, request);
  if (!admitted) co_return;
  if (exchange.method() == "HEAD") {
    co_await exchange.respond(200, feed_headers(feed->form), "");
    co_return;
  }
  // When a host has died, all its readers reconnect at once.
  co_await context_.turns.next();
  EventOrder order(engine_api::EventQuery(request.query), exchange.caller().principal);
  order.hold = engine_api::event_hold;
  order.kept = true;
  order.from = feed->from;
  order.past = recent_events;
  EventListener listener(streams_, std::move(order));
  exchange.on_client_gone(listener.ender());
  exchange.on_stop(listener.ender());
  co_await tell(exchange, listener, feed->form);
  exchange.on_stop(nullptr);
  exchange.on_client_gone(nullptr);
}

asio::awaitable<void> EventFeed::tell(http_api::Exchange& exchange, EventListener& listener,
                                      FeedForm form) {
  bool open = co_await exchange.begin(200, feed_headers(form));
  // A browser reconnects after this many milliseconds.
  std::string text = form == FeedForm::server_sent ? "retry: 1000\n\n" : "";
  TimePoint quiet_until = context_.clock.now() + heartbeat;
  while (open && !listener.ended()) {
    if (listener.held() > few_events) co_await context_.turns.next();
    for (const auto& event : listener.take()) text += feed_text(form, event.line, event.id);
    if (form == FeedForm::server_sent && text.empty() && context_.clock.now() >= quiet_until) {
      text = ":\n\n";
    }
    if (!text.empty()) {
      open = co_await exchange.write(text);
      text.clear();
      quiet_until = context_.clock.now() + heartbeat;
      continue;
    }
    const TimePoint beat = form == FeedForm::server_sent ? quiet_until : TimePoint::max();
    co_await listener.wait(std::min(beat, listener.next_due()));
  }
  // The agent is stopping: end the response properly, so that the reader goes on at another host.
  if (open && exchange.stopping()) co_await exchange.end();
}

}  // namespace dockherd::herd_api
