// GET /metrics: gathers the figures and has them written.
#pragma once

#include <boost/asio/awaitable.hpp>

#include "herd_api/agent_metrics.hpp"
#include "herd_api/container_reader.hpp"
#include "herd_api/herd_api_context.hpp"
#include "http_api/exchange.hpp"

namespace dockherd::herd_api {

/// Outlives every request.
class MetricsCalls {
 public:
  explicit MetricsCalls(HerdApiContext& context);

  /// For this host, or for the one that the query names: ?node=HOST.
  asio::awaitable<void> serve(http_api::Exchange& exchange);

 private:
  asio::awaitable<void> answer(http_api::Exchange& exchange);
  HerdFigures herd_figures() const;

  HerdApiContext& context_;
  ContainerReader containers_;
  const WallTime started_;
};

/// How long to wait for the daemon. The argument is the header with Prometheus' own timeout, of
/// which some is left for sending the answer. Pure.
Duration scrape_time(std::string_view scrape_timeout_header);

}  // namespace dockherd::herd_api
