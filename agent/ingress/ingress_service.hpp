// Every host answers for the published ports of all, and for containers' HTTP routes. Puts
// together what containers offer in the herd, and this host's ingress.
#pragma once

#include <boost/asio/experimental/channel.hpp>
#include <map>
#include <string>
#include <vector>

#include "agent/ingress/ingress_relay.hpp"
#include "agent/ingress/served_table.hpp"
#include "agent/network/network_service.hpp"
#include "agent/state/herd.hpp"
#include "base/json_reader.hpp"
#include "base/recent_ids.hpp"
#include "docker_client/docker.hpp"

namespace dockherd::agent {

class IngressService {
 public:
  /// Without `relay`, ports are published on their container's host only.
  IngressService(Herd& herd, docker_client::Docker& docker, const NetworkService& networks,
                 IngressRelay* relay, const trust::HerdKeys& keys);

  void start();

  /// Whether this host answers for the ports of others.
  bool is_open() const;
  /// Why it does not; empty: it does, or it has no way to other hosts at all.
  std::string failure() const;

  /// Whether a create's body creates a container with published ports or HTTP routes.
  static bool will_serve(const json& body);
  /// Notes that a client of this host has created such a container.
  void expect(const std::string& container) { expected_.add(container); }
  /// Waits a moment until this host's ingress forwards to an expected container that runs now.
  asio::awaitable<void> wait_for(std::string container);

  /// Waits until this host's ingress reflects all that this agent knows now, and returns whether it
  /// does. It waits for a proxy that is restarting, but not for one that keeps failing.
  asio::awaitable<bool> flush(TimePoint deadline);
  const ServedTable& table() const { return table_; }
  /// A container of this host counts as not ready for as long as the result lives.
  std::shared_ptr<void> withdraw(const std::string& container);

  /// To be called before a container is created here: chooses the host ports that its user has left
  /// open, so that no two hosts have the same.
  asio::awaitable<void> prepare(json& body);

  /// The latest plan and its routes; `planned` is emitted when they may have changed.
  const IngressPlan& plan() const { return plan_; }
  const RouteViews& routes() const { return routes_; }
  Signal<> planned;
  /// Before that, listeners add what they know from records. They call wake() when it changes.
  Signal<IngressPlan&> completing;
  void wake();
  /// Whether the relay has kept serving while this agent started.
  bool has_taken_over() const { return has_taken_over_; }

  /// For which names ACME's HTTP challenge is to be answered, and for which account.
  void set_challenges(std::set<std::string> names, std::string thumbprint);
  /// False while this host's ingress has yet to be told of that challenge.
  bool is_ready_for_challenge(const std::string& name) const;
  /// Whether this host has an ingress, even one that is failing.
  bool has_ingress() const { return has_way() && relay_->is_there(); }
  /// The hash of the maintenance page that this host's clients get at that route; empty: none.
  /// Nothing while that is not known.
  std::optional<std::string> maintenance_page(const std::string& route) const;
  void add_certificate(const std::string& name, const std::string& pem);
  asio::awaitable<RouteCounts> count_requests();

 private:
  void keep_allowed_routes(const docker_client::ContainerSummary& container,
                           std::optional<model::ServedContainer>& served);
  void listed(const docker_client::ContainerSummary& container);
  void removed(const std::string& container);
  void tell_everything(const NodeId& to);
  Result<void> take(const NodeId& from, const std::string& notice);
  bool has_way() const;
  asio::awaitable<void> run();
  asio::awaitable<void> take_over();
  void make_plan();
  asio::awaitable<void> wait_for_wake();
  void tell(ServedNotice change);
  void announce(ServedNotice change);
  bool needs_rules_first(const model::ServedContainer& container) const;
  asio::awaitable<void> announce_after_rules(std::string container);
  std::optional<std::uint16_t> choose_port(bool is_udp);
  bool is_free(std::uint16_t port, bool is_udp) const;

  Herd& herd_;
  docker_client::Docker& docker_;
  const NetworkService& networks_;
  IngressRelay* relay_;
  const trust::HerdKeys& keys_;
  ServedTable table_;
  std::set<std::string> replaced_;  // See HerdEvents::containers_replaced.
  IngressPlan plan_;                // The latest plan.
  RouteViews routes_;
  std::map<std::string, std::weak_ptr<void>> withdrawn_;  // By container.
  /// This host's containers with routes and an owner, whose rights may change.
  std::map<std::string, docker_client::ContainerSummary> owned_;
  TimePoint planned_{};
  bool has_taken_over_ = false;
  std::set<std::string> challenges_, served_challenges_;
  bool is_plan_served_ = false;
  std::string thumbprint_;
  std::map<std::string, std::vector<std::uint16_t>> chosen_;  // By container, running or not.
  std::uint16_t next_port_ = 0;
  RecentIds expected_;
  std::uint64_t changes_ = 0;  // Counts the changes of what is to be served.
  std::uint64_t served_ = 0;   // The changes that the ingress has applied.
  std::string failure_;
  TimePoint last_success_{};
  std::set<std::string> unannounced_;  // Containers; see needs_rules_first().
  asio::experimental::channel<void(boost::system::error_code)> wake_;
};

}  // namespace dockherd::agent
