// The actions about HTTP routes and their certificates.
#pragma once

#include "agent/actions/actions.hpp"
#include "agent/controllers/certificates/certificate_controller.hpp"

namespace dockherd::agent {

class RouteService {
 public:
  RouteService(Herd& herd, const IngressService& ingress, const CertificateBook& book,
               CertificateController& controller)
      : herd_(herd), ingress_(ingress), book_(book), controller_(controller) {}

  static bool serves(const WorkloadAction& action);
  asio::awaitable<Result<json>> serve(WorkloadAction action, trust::Principal caller);

  /// The answer to list-routes.
  json list(const trust::Principal& caller) const;

 private:
  json route_row(const std::string& route, const RouteView& view) const;
  json certificate_row(const std::string& host, bool is_of_api) const;
  asio::awaitable<Result<json>> list_with_maintenance(json fields, trust::Principal caller);
  asio::awaitable<Result<json>> renew(json fields);
  asio::awaitable<Result<json>> set_credentials(json fields);

  Herd& herd_;
  const IngressService& ingress_;
  const CertificateBook& book_;
  CertificateController& controller_;
};

}  // namespace dockherd::agent
