// Finds the problems of HTTP routes and their certificates, in the rows of list-routes. Pure.
#pragma once

#include "agent/problems/survey.hpp"

namespace dockherd::agent {

struct CertificateRow {
  std::string name, source, state, error, reason;
  std::int64_t issued = 0, expires = 0, next_attempt = 0;
};

struct RouteRow {
  std::string route, owner;
  bool is_ready = false;    ///< It has a container that is, or shows a maintenance page.
  bool has_tasks = false;   ///< Then the problems of its services cover it.
  std::string absent_host;  ///< One that has a container of the route.
  std::optional<CertificateRow> certificate;
};

struct RouteRows {
  std::vector<RouteRow> routes;
  std::optional<CertificateRow> api_certificate;
  std::string api_error;
  bool orders_certificates = false;
};

RouteRows route_rows_in(const json& answer, const std::set<std::string>& task_containers);

/// `now`: seconds since 1970.
void check_http_routes(const RouteRows& rows, std::int64_t now, Survey& survey);

}  // namespace dockherd::agent
