// Gives this host's ingress the passwords and maintenance pages that are in records.
#pragma once

#include "agent/ingress/ingress_service.hpp"
#include "agent/store/store.hpp"

namespace dockherd::agent {

class RouteRecords {
 public:
  RouteRecords(Herd& herd, Store& store, IngressService& ingress, const trust::HerdKeys& keys);

  /// The logins in a secret, for a route of that owner.
  Result<std::vector<std::string>> logins_of(const std::string& secret,
                                             const std::string& owner) const;
  /// Refuses a config with a maintenance_label that would have no effect.
  Result<void> check_page(const std::string& label, std::string_view page,
                          const std::string& owner) const;

 private:
  asio::awaitable<void> look_for_changes();
  std::vector<Store::Version> pages() const;
  Result<void> check_page_route(const std::string& owner, const std::string& route) const;
  void add_logins(IngressPlan& plan);
  void add_pages(IngressPlan& plan) const;

  Herd& herd_;
  const Store& store_;
  IngressService& ingress_;
  const trust::HerdKeys& keys_;
  std::vector<Store::Version> seen_;
  bool is_looking_ = false;
};

}  // namespace dockherd::agent
