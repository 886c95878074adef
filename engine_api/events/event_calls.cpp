#include "engine_api/events/event_calls.hpp"

#include "engine_api/events/event_text.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/networks/herd_networks.hpp"

namespace dockherd::engine_api {

namespace {

/// So many events are sent without waiting for a turn.
constexpr std::size_t few_events = 8;
/// So many bytes of kept events are sent before others have their turn.
constexpr std::size_t told_at_once = 64u << 10;

/// Nothing for clients before API 1.52.
std::optional<EventFormat> format_for(const ApiRequest& request) {
  if (!request.speaks({1, 52})) return std::nullopt;
  return EventFormat::accepted(request.exchange.header("Accept"));
}

}  // namespace

asio::awaitable<void> EventCalls::serve(ApiRequest& request) {
  co_await name_filtered_networks(context_, request.query);
  EventOrder order(EventQuery(request.query), request.exchange.caller().principal);
  // When all that was asked for is past, each host sends it and ends. So no event has to be sent
  // early.
  const auto until = order.query.until();
  const bool all_past = until && *until <= context_.wall_nano();
  order.hold = all_past ? Duration(context_.settings.task_timeout) : Duration(event_hold);
  EventListener listener(streams_, std::move(order));
  request.exchange.on_client_gone(listener.ender());
  const bool begun = co_await begin(request, listener);
  if (begun) co_await tell(request, listener);
  request.exchange.on_client_gone(nullptr);
}

/// Sends the answer's head as soon as one daemon has accepted the request. False when the request
/// has been answered with an error, or the client is gone.
asio::awaitable<bool> EventCalls::begin(ApiRequest& request, EventListener& listener) {
  const TimePoint deadline = context_.task_deadline();
  while (!listener.opened() && !listener.refusal() && !listener.ended() && listener.active() &&
         context_.clock.now() < deadline) {
    co_await listener.wait(deadline);
  }
  if (listener.ended()) co_return false;
  if (!listener.opened() && listener.refusal()) {
    co_await answer_json(context_, request.exchange, listener.refusal()->status,
                         listener.refusal()->body);
    co_return false;
  }
  const auto failures = listener.failures();
  if (!listener.opened() && !listener.active() && !failures.empty()) {
    const auto& [host, why] = failures.front();
    co_await answer_error(context_, request.exchange, 502, host + ": " + why);
    co_return false;
  }
  std::vector<std::string> missing;
  missing.reserve(failures.size());
  for (const auto& [host, why] : failures) {
    missing.push_back(std::string(host).append(" (").append(why).append(")"));
  }
  http::HeaderList headers =
      own_headers(context_.herd, format_for(request).value_or(EventFormat()).content_type);
  add_warning(headers, missing_hosts(context_, std::move(missing)));
  co_return co_await request.exchange.begin(200, std::move(headers));
}

asio::awaitable<void> EventCalls::tell(ApiRequest& request, EventListener& listener) {
  http_api::Exchange& exchange = request.exchange;
  const std::optional<EventFormat> format = format_for(request);
  while (!listener.ended()) {
    if (listener.held() > few_events) co_await context_.turns.next();
    const bool last = listener.over();
    for (HerdEvent& event : listener.take()) {
      if (format) event.line = format->of(event.line);
      // Each in a chunk of its own, as dockerd sends them: clients rely on it.
      event.line += '\n';
      const bool sent = co_await exchange.write(event.line);
      if (!sent || listener.ended()) co_return;
    }
    if (last && listener.held() == 0) {
      co_await exchange.end();
      co_return;
    }
    const TimePoint due = listener.next_due();
    // If `until` has passed during a write, nothing else would wake the listener.
    if (last || !listener.over()) co_await listener.wait(due);
  }
}

asio::awaitable<void> EventCalls::serve_kept(ApiRequest& request) {
  if (!recorder_.ready())
    co_return co_await answer_error(context_, request.exchange, 503,
                                    "the daemon did not send its events");
  KeptReader reader(recorder_.daemon(), KeptQuery::read(request.query));
  http_api::Exchange& exchange = request.exchange;
  exchange.on_client_gone([this] { recorder_.wake(); });
  exchange.on_stop([this] { recorder_.wake(); });
  bool open = co_await exchange.begin(200, own_headers(context_.herd, "application/json"));
  bool is_much = true;
  while (open && !exchange.client_is_gone() && !exchange.stopping()) {
    if (is_much) co_await context_.turns.next();
    std::string lines;
    auto line = reader.next(context_.wall_nano());
    for (; line; line = reader.next(context_.wall_nano())) {
      lines.append(*line).append(1, '\n');
      if (lines.size() >= told_at_once) break;
    }
    is_much = line.has_value();
    if (lines.empty()) {
      co_await recorder_.more();
    } else {
      open = co_await exchange.write(lines);
    }
  }
  if (open && exchange.stopping()) co_await exchange.end();
  exchange.on_stop(nullptr);
  exchange.on_client_gone(nullptr);
}

}  // namespace dockherd::engine_api
