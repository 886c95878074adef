#include "herd_api/ingress_metrics.hpp"

namespace dockherd::herd_api {

void add_ingress_metrics(MetricsText& text, IngressFigures figures, const std::string& only_of) {
  if (!only_of.empty()) {
    std::erase_if(figures.routes, [&only_of](const auto& each) { return each.owner != only_of; });
    figures.certificates.clear();
  }
  const auto for_routes = [&](std::string_view name, std::string_view help, auto value_of) {
    text.begin(name, MetricType::gauge, help);
    for (const RouteFigures& each : figures.routes)
      text.add({{"route", each.route}}, static_cast<double>(value_of(each)));
  };
  text.begin("dockherd_route_requests_total", MetricType::counter,
             "Requests that this host has passed on to a route, by the status of the answer.");
  for (const RouteFigures& each : figures.routes) {
    for (std::size_t i = 0; i < each.by_status.size(); ++i) {
      const std::string status = std::to_string(i + 1) + "xx";
      text.add({{"route", each.route}, {"status", status}},
               static_cast<double>(each.by_status.at(i)));
    }
  }
  for_routes("dockherd_route_open_requests",
             "Requests and streams that are under way at this host.",
             [](const auto& each) { return each.open; });
  for_routes(
      "dockherd_route_response_seconds",
      "Time until a container begins to answer, averaged over about the last thousand requests.",
      [](const auto& each) { return static_cast<double>(each.response_ms) / 1'000; });
  for_routes("dockherd_route_containers", "The containers of a route, on all hosts.",
             [](const auto& each) { return each.containers; });
  for_routes("dockherd_route_ready_containers", "The healthy containers of a route.",
             [](const auto& each) { return each.ready; });
  text.begin("dockherd_certificate_expiry_seconds", MetricType::gauge,
             "When a certificate ends, since 1970.");
  for (const CertificateFigures& each : figures.certificates) {
    if (each.expires != 0)
      text.add({{"name", each.name}, {"source", each.source}}, static_cast<double>(each.expires));
  }
  text.begin("dockherd_certificate_failing", MetricType::gauge,
             "1 when the last order of a certificate has failed.");
  for (const CertificateFigures& each : figures.certificates) {
    if (each.source == "acme") text.add({{"name", each.name}}, each.has_failed ? 1 : 0);
  }
}

}  // namespace dockherd::herd_api
