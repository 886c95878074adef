#include "agent/problems/route_problems.hpp"

#include "base/durations.hpp"

namespace dockherd::agent {

DOCKHERD_JSON_STRUCT(CertificateRow, name, source, state, error, reason, issued, expires,
                     next_attempt)

namespace {

std::optional<CertificateRow> certificate_in(const json& holder) {
  auto row = struct_from<CertificateRow>(member_at(holder, {"certificate"}), "a certificate");
  return row ? std::optional(*std::move(row)) : std::nullopt;
}

/// By the errors of RFC 8555, 6.7, and lego's for a DNS provider.
std::string likely_cause_of_failure(const std::string& error) {
  const auto has = [&error](const char* words) { return error.find(words) != error.npos; };
  if (has("HETZNER_API_KEY") || has("dns.hetzner.com"))
    return "Hetzner has closed that API. Run \"dockherd config set legoImage goacme/lego\", and "
           "store a Cloud token as HETZNER_API_TOKEN. ";
  if (has("unrecognized DNS provider"))
    return "Check the provider's name. If it is right, this lego is too old for it: run "
           "\"dockherd config set legoImage goacme/lego\". ";
  if (has("credentials information are missing"))
    return "Store those variables with \"dockherd certificate credentials\". ";
  if (has("error:connection") || has("error:dns") || has("error:unauthorized"))
    return "Usually the name does not resolve to the herd yet, or port 80 is closed. ";
  return "";
}

std::optional<Problem> problem_of_certificate(const CertificateRow& row, bool is_ordered,
                                              std::int64_t now) {
  const auto problem = [&row](Severity severity, const std::string& text, std::string remedy) {
    return make_problem(problem_kinds::certificate, row.name, severity, row.name + text,
                        std::move(remedy));
  };
  const bool is_valid = row.state == "valid";
  const bool expires_soon = row.expires - now < (row.expires - row.issued) / 6;
  if (!row.error.empty()) {
    Problem failed = problem(
        !is_valid || expires_soon ? Severity::error : Severity::warning,
        (is_valid ? ": the certificate was not renewed: " : " has no certificate: ") + row.error,
        likely_cause_of_failure(row.error) + "The next attempt is in " +
            duration_text(std::max<std::int64_t>(row.next_attempt - now, 0)) +
            ". When the cause is fixed, try at once:");
    failed.commands = {"dockherd certificate renew '" + row.name + "'"};
    return failed;
  }
  if (row.state == "none" && is_ordered)
    return problem(Severity::hint, " gets no certificate: " + row.reason, "");
  if (row.state == "pending" && !row.reason.empty())
    return problem(Severity::error, ": no certificate can be ordered: " + row.reason, "");
  if (row.state == "pending")
    return problem(Severity::hint, ": a certificate is being ordered", "");
  if (row.state == "none" || !expires_soon) return std::nullopt;
  return problem(
      is_valid ? Severity::warning : Severity::error,
      is_valid ? ": the certificate expires in " + duration_text(row.expires - now)
               : ": the certificate has expired",
      row.source == "file"
          ? "Replace its file in httpCertificates, or remove the file to have the herd order one."
          : "A renewal needs two of the three hosts that store the certificate.");
}

}  // namespace

RouteRows route_rows_in(const json& answer, const std::set<std::string>& task_containers) {
  RouteRows rows;
  rows.orders_certificates = member_at(answer, {"acme"}) == true;
  rows.api_certificate = certificate_in(member_at(answer, {"api"}));
  rows.api_error = text_at(answer, {"api", "error"});
  for (const json& route : member_at(answer, {"routes"})) {
    RouteRow& row = rows.routes.emplace_back();
    row.route = find_text(route, "route");
    row.owner = find_text(route, "owner");
    row.is_ready = member_at(route, {"maintenance"}) == true;
    row.certificate = certificate_in(route);
    for (const json& container : member_at(route, {"containers"})) {
      const std::string state = find_text(container, "state");
      row.is_ready |= state == "ready";
      row.has_tasks |= task_containers.contains(find_text(container, "id"));
      if (state == "host away") row.absent_host = find_text(container, "host");
    }
  }
  return rows;
}

void check_http_routes(const RouteRows& rows, std::int64_t now, Survey& survey) {
  std::set<std::string> valid;
  const auto check = [&](const std::optional<CertificateRow>& row, const std::string& owner) {
    if (!row) return;
    if (auto problem = problem_of_certificate(*row, rows.orders_certificates, now)) {
      survey.add(*std::move(problem)).owner = owner;
    } else if (row->state == "valid") {
      valid.insert(row->name);
    }
  };
  check(rows.api_certificate, "");
  if (!rows.api_error.empty())
    survey.add(make_problem(problem_kinds::route_warning, "apiName", Severity::error,
                            "apiName: " + rows.api_error,
                            "Add a user with \"dockherd user add\"."));
  for (const RouteRow& row : rows.routes) {
    check(row.certificate, row.owner);
    if (row.is_ready || row.has_tasks || !survey.find(problem_kinds::route_down, row.route).empty())
      continue;
    Problem& problem = survey.add(make_problem(
        problem_kinds::route_down, row.route, Severity::warning,
        row.route + " has no healthy container", "To see its containers:", {"dockherd ports"}));
    problem.owner = row.owner;
    problem.caused_by = survey.outage_of(row.absent_host);
  }
  if (!valid.empty())
    survey.pass("certificates",
                std::to_string(valid.size()) + (valid.size() == 1 ? " is valid" : " are valid"));
}

}  // namespace dockherd::agent
