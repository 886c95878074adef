#include "herd_api/metrics_calls.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>

#include "base/text.hpp"
#include "base/with_deadline.hpp"
#include "engine_api/herd/docker_routes.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "herd_api/ingress_metrics.hpp"
#include "herd_api/process_figures.hpp"
#include "herd_api/volume_metrics.hpp"
#include "http_api/responses.hpp"
#include "trust/users_file.hpp"

namespace dockherd::herd_api {

namespace {

constexpr std::chrono::milliseconds longest_scrape{5'000};
constexpr std::chrono::milliseconds shortest_scrape{100};

}  // namespace

Duration scrape_time(std::string_view scrape_timeout_header) {
  double seconds = 0;
  const char* const end = scrape_timeout_header.data() + scrape_timeout_header.size();
  const auto read = std::from_chars(scrape_timeout_header.data(), end, seconds);
  if (read.ec != std::errc() || read.ptr != end || !(seconds > 0)) return longest_scrape;
  const std::chrono::duration<double, std::milli> most(std::min(seconds, 3600.0) * 800);
  return std::clamp(std::chrono::duration_cast<std::chrono::milliseconds>(most), shortest_scrape,
                    longest_scrape);
}

MetricsCalls::MetricsCalls(HerdApiContext& context)
    : context_(context),
      containers_(context.herd, context.daemon, context.clock, context.tasks),
      started_(context.clock.wall_now()) {}

HerdFigures MetricsCalls::herd_figures() const {
  HerdFigures figures;
  figures.version = context_.herd.version();
  figures.key = context_.key_id;
  if (const trust::UserBook* book = context_.api.users; book != nullptr && book->in_use()) {
    figures.users = trust::id_of(book->users());
    figures.users_file = trust::id_of(book->in_file());
  }
  figures.now = context_.clock.wall_now();
  figures.self = context_.herd.self();
  figures.nodes = context_.herd.nodes();
  figures.name_collisions = context_.herd.name_collision_count();
  figures.reserved = context_.herd.reserved();
  figures.node = context_.figures.figures();
  figures.docker = context_.daemon.counters();
  return figures;
}

asio::awaitable<void> MetricsCalls::serve(http_api::Exchange& exchange) {
  const auto asked = engine_api::find_docker_route("GET", exchange.target());
  const auto query = engine_api::parse_query(asked.query);
  const std::string host = engine_api::query_value(query, "node").value_or("");
  if (host.empty() || host == context_.herd.self().view.name) co_return co_await answer(exchange);
  const std::vector<engine_api::HerdNode> nodes = context_.herd.nodes();
  for (const engine_api::HerdNode& node : nodes) {
    if (node.view.name != host) continue;
    engine_api::HerdNode other = node;
    co_return co_await relay_to(context_.api, exchange, std::move(other), "/metrics");
  }
  const http_api::ActionReply refusal = http_api::error_reply(
      Error(errc::not_found, "no host \"" + shortened(host, 100) + "\" in the herd")
          .at_field("node"));
  http::HeaderList headers{{"Content-Type", std::string(http_api::json_type)}};
  co_await exchange.respond(refusal.status, std::move(headers), refusal.body);
}

/// Operators see figures of their own containers only, as in every list.
asio::awaitable<void> MetricsCalls::answer(http_api::Exchange& exchange) {
  const trust::Principal& caller = exchange.caller().principal;
  const std::string only_of = caller.role == trust::Role::operator_ ? caller.name : "";
  const TimePoint deadline =
      context_.clock.now() + scrape_time(exchange.header("X-Prometheus-Scrape-Timeout-Seconds"));
  auto ingress =
      co_await with_deadline(context_.clock, context_.figures.ingress_figures(), deadline);
  const auto readings = co_await containers_.read(deadline);
  MetricsText text;
  const HerdFigures figures = herd_figures();
  add_herd_metrics(text, figures);
  add_problem_metrics(text, figures.node.problems, only_of);
  add_request_metrics(text, context_.requests);
  add_process_metrics(text, read_process_figures(started_));
  if (ingress) add_ingress_metrics(text, *std::move(ingress), only_of);
  add_volume_metrics(text, figures.node.volumes, only_of);
  add_container_metrics(text, readings, only_of);
  http::HeaderList headers{{"Content-Type", std::string(metrics_type)},
                           {"Cache-Control", "no-store"}};
  const std::string body = text.take();
  co_await exchange.respond(200, std::move(headers), body);
}

}  // namespace dockherd::herd_api
