#include "agent/ingress/ingress_plan.hpp"

#include <algorithm>
#include <set>
#include <tuple>

#include "agent/ingress/route_limit.hpp"
#include "base/host_names.hpp"

namespace dockherd::agent {

namespace {

/// The best first. Worse ones are used only where there are no better ones.
enum class Fitness { ready, agent_away, not_ready };

struct PortCandidate {
  Fitness fitness;
  IngressTarget target;
  std::string owner;
};
using Candidates = std::vector<PortCandidate>;

std::vector<IngressTarget> best_of(Candidates candidates, const std::string& owner, Fitness worst) {
  std::erase_if(candidates, [&owner, worst](const PortCandidate& each) {
    return each.owner != owner || each.fitness > worst;
  });
  Fitness best = worst;
  for (const PortCandidate& each : candidates) best = std::min(best, each.fitness);
  std::vector<IngressTarget> targets;
  for (PortCandidate& each : candidates) {
    if (each.fitness == best) targets.push_back(std::move(each.target));
  }
  return targets;
}

/// Decides who gets a port or a name that containers of several users want: an admin, then one
/// whom an admin has allowed the name, or else the user who had it first. So nobody gets the
/// clients of another user's containers.
class Claims {
 public:
  void add(const std::string& what, const model::ServedContainer& container,
           bool is_allowed = false) {
    const int rank = container.owner.empty() ? 0 : is_allowed ? 1 : 2;
    const Claim claim(rank, container.created, container.id, container.owner);
    const auto [known, is_first] = claims_.emplace(what, claim);
    if (!is_first) known->second = std::min(known->second, claim);
  }
  const std::string& owner_of(const std::string& what) const {
    return std::get<3>(claims_.at(what));
  }
  bool has(const std::string& what) const { return claims_.contains(what); }
  bool comes_before(const std::string& one, const std::string& other) const {
    return claims_.at(one) < claims_.at(other);
  }

 private:
  using Claim = std::tuple<int, std::int64_t, std::string, std::string>;  // The least claim wins.

  std::map<std::string, Claim> claims_;
};

std::string port_text(const IngressPort& port) {
  return (port.is_udp ? "udp:" : "tcp:") + std::to_string(port.port);
}

const char* state_of(Fitness fitness) {
  if (fitness == Fitness::ready) return "ready";
  return fitness == Fitness::agent_away ? "host away" : "not ready";
}

class Planner {
 public:
  Planner(const NodeId& self, const std::function<bool(const std::string&)>& is_linked,
          std::uint16_t own_port)
      : self_(self), is_linked_(is_linked), own_port_(own_port) {}

  void add(const NodeId& node, const ServingHost& host) {
    for (const auto& [id, container] : host.containers) {
      // Two agents beside one daemon both report its containers.
      if (!known_.emplace(id, &container).second) continue;
      if (node != self_ && container.exposure != model::Exposure::everybody)
        restricted_.emplace(id, container.exposure);
      Fitness fitness = host.away_since || host.is_silent ? Fitness::agent_away : Fitness::ready;
      if (!container.is_ready) fitness = Fitness::not_ready;
      const std::string direct = direct_address(node, container);
      for (const model::PublishedPort& port : container.ports) {
        add_port(node == self_, host, container, port, direct, fitness);
      }
      add_web(node == self_, host, container, direct, fitness);
      for (const std::string& name : container.web)
        seen_[name].push_back({id, node, host.hostname, state_of(fitness)});
    }
  }

  IngressPlan plan() {
    IngressPlan plan;
    for (auto& [port, candidates] : ports_) {
      if (own_ports_.contains(port) || hides_names_of_others(port)) continue;
      for (const PortCandidate& each : candidates) {
        if (port.is_udp && each.fitness == Fitness::agent_away)
          plan.out_of_sight.insert(each.target.container);
      }
      auto targets =
          best_of(std::move(candidates), claims_.owner_of(port_text(port)), Fitness::not_ready);
      if (targets.empty()) continue;
      const model::ServedContainer& first = *known_.at(targets.front().container);
      const auto published = std::ranges::find(first.ports, port.port, &model::PublishedPort::host);
      const bool is_direct = std::ranges::contains(first.addresses, targets.front().address,
                                                   &model::NetworkAddress::address);
      plan.inside[port] = {is_direct ? targets.front().address : stand_in_address,
                           published->container};
      if (has_any_of(targets, model::Exposure::private_ports)) plan.private_ports.insert(port);
      plan.ports.emplace(port, std::move(targets));
    }
    for (const std::string& name : routes_by_rank()) {
      if (plan.web.size() < most_routes) plan_route(name, std::move(web_[name]), plan);
    }
    plan.is_https_taken =
        plan.ports.contains({https_port, false}) || own_ports_.contains({https_port, false});
    return plan;
  }

  RouteViews views_of(const IngressPlan& plan) {
    RouteViews views;
    for (const auto& [name, targets] : plan.web) {
      RouteView& view =
          views[name] = {claims_.owner_of(model::host_of_route(name)), std::move(seen_[name])};
      std::erase_if(view.containers,
                    [&](const auto& each) { return known_.at(each.id)->owner != view.owner; });
    }
    return views;
  }

 private:
  /// The order matters only where there are too many: those with the best claims are served.
  std::vector<std::string> routes_by_rank() const {
    std::vector<std::string> routes;
    routes.reserve(web_.size());
    for (const auto& [name, candidates] : web_) routes.push_back(name);
    if (routes.size() > most_routes)
      std::ranges::stable_sort(routes, [this](const std::string& one, const std::string& other) {
        return claims_.comes_before(model::host_of_route(one), model::host_of_route(other));
      });
    return routes;
  }

  /// A user has the whole of a host name, with all its paths. A route without containers stays, so
  /// that its clients get a 503.
  void plan_route(const std::string& name, Candidates candidates, IngressPlan& plan) {
    const std::string& owner = claims_.owner_of(model::host_of_route(name));
    std::vector<const model::ServedContainer*> owned;
    for (const RouteView::Container& each : seen_[name]) {
      if (known_.at(each.id)->owner == owner) owned.push_back(known_.at(each.id));
    }
    if (owned.empty()) return;
    const bool is_allowed =
        owner.empty() || std::ranges::any_of(owned, &model::ServedContainer::has_allowed_names);
    // A name must not take its clients from another user's wildcard.
    const std::string wildcard = wildcard_of(model::host_of_route(name));
    if (!is_allowed && !wildcard.empty() && claims_.has(wildcard) &&
        claims_.owner_of(wildcard) != owner)
      return;
    if (!is_allowed) plan.uncertified.insert(name);
    if (std::ranges::contains(owned, model::Exposure::all_private,
                              &model::ServedContainer::exposure))
      plan.private_names.insert(name);
    const auto& targets = plan.web[name] =
        best_of(std::move(candidates), owner, Fitness::agent_away);
    if (has_any_of(targets, model::Exposure::all_private)) plan.private_web.insert(name);
    if (own_web_.contains(name))
      plan.own_web[name] = best_of(std::move(own_web_[name]), owner, Fitness::agent_away);
    if (!targets.empty())
      std::erase_if(owned, [](const model::ServedContainer* each) { return !each->is_ready; });
    if (model::RouteOptions options = options_of(std::move(owned));
        options != model::RouteOptions())
      plan.options[name] = std::move(options);
  }

  /// Those of the newest container. While any container limits its clients, the route does.
  static model::RouteOptions options_of(std::vector<const model::ServedContainer*> containers) {
    std::ranges::sort(containers, {}, [](const model::ServedContainer* each) {
      return std::tie(each->created, each->id);
    });
    model::RouteOptions options;
    for (const model::ServedContainer* each : containers) {
      model::RouteOptions before = std::exchange(options, each->options);
      if (options.allowed.empty()) options.allowed = std::move(before.allowed);
      if (options.auth.empty()) options.auth = std::move(before.auth);
    }
    options.ports.clear();  // They are in the targets.
    return options;
  }

  /// Copies share their clients, so one that is private makes all of them so.
  bool has_any_of(const std::vector<IngressTarget>& targets, model::Exposure at_least) const {
    return std::ranges::any_of(targets, [&](const IngressTarget& target) {
      const auto found = restricted_.find(target.container);
      return found != restricted_.end() && found->second >= at_least;
    });
  }

  /// An operator's port 80 or 443 would get the clients of HTTP routes that came before it.
  bool hides_names_of_others(const IngressPort& port) const {
    const std::string& owner = claims_.owner_of(port_text(port));
    if (owner.empty() || port.is_udp || (port.port != http_port && port.port != https_port))
      return false;
    return std::ranges::any_of(web_, [&](const auto& route) {
      const std::string name = model::host_of_route(route.first);
      return claims_.owner_of(name) != owner && claims_.comes_before(name, port_text(port));
    });
  }

  /// The container's own address, if this host reaches it there.
  std::string direct_address(const NodeId& node, const model::ServedContainer& container) const {
    for (const model::NetworkAddress& each : container.addresses) {
      if (node == self_ || is_linked_(each.network)) return each.address;
    }
    return "";
  }

  void add_port(bool is_own, const ServingHost& host, const model::ServedContainer& container,
                const model::PublishedPort& port, const std::string& direct, Fitness fitness) {
    const IngressPort key{port.host, port.is_udp};
    if (is_own && port.by_daemon) {
      own_ports_.insert(key);
      return;
    }
    IngressTarget target{container.id, direct, port.container, container.proxy};
    if (direct.empty()) target = {container.id, host.address, port.host, ""};
    if (target.address.empty()) return;
    claims_.add(port_text(key), container);
    ports_[key].push_back({fitness, std::move(target), container.owner});
  }

  void add_web(bool is_own, const ServingHost& host, const model::ServedContainer& container,
               const std::string& direct, Fitness fitness) {
    for (const std::string& name : container.web) {
      const auto& ports = container.options.ports;
      const std::uint16_t port = ports.contains(name) ? ports.at(name) : container.web_port;
      IngressTarget target{container.id, direct, port, "", container.options.is_http2};
      if (direct.empty() && !is_own) {
        target.address = host.address;
        target.port = port_at_host(container, port);
      }
      // A path alone is served at everybody's host names, so it is for admins.
      if (model::host_of_route(name).empty() && !container.owner.empty()) continue;
      claims_.add(model::host_of_route(name), container, container.has_allowed_names);
      Candidates& candidates = web_[name];
      if (!target.address.empty()) candidates.push_back({fitness, target, container.owner});
      if (is_own && !direct.empty()) own_web_[name].push_back({fitness, target, container.owner});
    }
  }

  /// Where other hosts reach the container's HTTP routes.
  std::uint16_t port_at_host(const model::ServedContainer& container,
                             std::uint16_t web_port) const {
    const auto is_on_host = [](const auto& each) { return each.network == model::hosts_network; };
    if (std::ranges::any_of(container.addresses, is_on_host)) return web_port;
    for (const model::PublishedPort& port : container.ports) {
      const bool is_it = port.container == web_port && !port.is_udp;
      if (is_it && port.by_daemon) return port.host;
    }
    return own_port_;
  }

  const NodeId& self_;
  const std::function<bool(const std::string&)>& is_linked_;
  std::uint16_t own_port_;
  std::map<std::string, const model::ServedContainer*> known_;
  std::map<std::string, model::Exposure> restricted_;  // Other hosts' containers.
  Claims claims_;
  std::set<IngressPort> own_ports_;
  std::map<IngressPort, Candidates> ports_;
  std::map<std::string, Candidates> web_;
  std::map<std::string, Candidates> own_web_;
  std::map<std::string, std::vector<RouteView::Container>> seen_;
};

}  // namespace

IngressPlan plan_ingress(const ServedTable& table, const NodeId& self,
                         const std::function<bool(const std::string& network)>& is_linked,
                         std::uint16_t own_port, RouteViews* views) {
  Planner planner(self, is_linked, own_port);
  const auto own = table.hosts().find(self);
  if (own != table.hosts().end()) planner.add(self, own->second);
  for (const auto& [node, host] : table.hosts())
    if (node != self) planner.add(node, host);
  IngressPlan plan = planner.plan();
  if (views != nullptr) *views = planner.views_of(plan);
  return plan;
}

}  // namespace dockherd::agent
