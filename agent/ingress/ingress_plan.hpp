// Where a host's ingress forwards to: from its ports and HTTP routes to containers of all hosts.
// Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/ingress/served_table.hpp"
#include "base/address.hpp"

namespace dockherd::agent {

inline constexpr std::uint16_t http_port = 80;
inline constexpr std::uint16_t https_port = 443;

/// Rules in DOCKER-USER match a container's address. For a container on another host and in no
/// herd-wide network they see this one: the default subnet's last, which Docker gives out last.
inline constexpr const char* stand_in_address = "172.17.255.254";

struct IngressTarget {
  std::string container;  ///< Its id.
  std::string address;    ///< IPv4.
  std::uint16_t port = 0;
  std::string proxy;  ///< The client's address is told by this version of the PROXY protocol.
  bool is_http2 = false;

  bool operator==(const IngressTarget&) const = default;
};

struct IngressPort {
  std::uint16_t port = 0;
  bool is_udp = false;

  auto operator<=>(const IngressPort&) const = default;
};

/// A published port of one of this host's containers, in a herd-wide network.
struct LocalTarget {
  IngressPort published;
  IngressTarget target;
  bool by_daemon = false;

  bool operator==(const LocalTarget&) const = default;
};

using WebRoutes = std::map<std::string, std::vector<IngressTarget>>;  ///< By web_name().

struct IngressPlan {
  /// Published ports, without those that this host's daemon publishes.
  std::map<IngressPort, std::vector<IngressTarget>> ports;
  WebRoutes web;
  /// This host's containers that other hosts reach only through this ingress.
  WebRoutes own_web;

  std::set<IngressPort> private_ports;  ///< These are served within private networks only.
  std::set<std::string> private_web;
  /// For each port a container's own address and port, which rules of a firewall are about.
  std::map<IngressPort, HostPort> inside;

  /// Containers whose agents are away. They get no new clients of UDP while there are others, but
  /// keep those that they have.
  std::set<std::string> out_of_sight;

  std::map<std::string, model::RouteOptions> options;  ///< Of the routes that have any.
  /// Operators' routes whose names no admin has allowed: the herd's certificates are not for them.
  std::set<std::string> uncertified;
  std::set<std::string> private_names;  ///< Routes of which any container, on any host, is private.
  bool is_https_taken = false;          ///< Port 443 leads to a container, and not to the routes.

  // What follows is not from plan_ingress().
  std::set<std::string> challenges;  ///< The names for which ACME's HTTP challenge is answered.
  std::string thumbprint;            ///< Of the herd's ACME account.
  /// For routes that limit their clients: by these secrets a host tells the next one that it has
  /// checked the client. It sends the first, and takes each.
  std::map<std::string, std::vector<std::string>> passes;
  std::optional<std::vector<std::string>> trusted_proxies;
  bool has_access_log = false;
  std::vector<LocalTarget> local_targets;
  std::set<std::string> gateways;  ///< Of all hosts, in the networks of those targets.
  /// For routes with `auth`: the SHA-256 of each "USER:PASSWORD" with the route's first pass after
  /// it.
  std::map<std::string, std::vector<std::string>> logins;
  std::map<std::string, std::string> maintenance;  ///< Pages in base64, by route.
  std::set<std::string> expected;  ///< Routes from before a boot, which answer 503 for a while.
  /// The agent has just started. The relay keeps the logins and pages that are missing here.
  bool may_lack_records = false;
  /// Whether the health URL succeeds. Nothing: as before, and it fails after a boot.
  std::optional<bool> is_available;

  bool empty() const {
    return ports.empty() && web.empty() && challenges.empty() && local_targets.empty() &&
           maintenance.empty() && expected.empty();
  }
  bool operator==(const IngressPlan&) const = default;
};

/// A route as users are shown it.
struct RouteView {
  struct Container {
    std::string id;
    NodeId node;
    std::string hostname;
    std::string state;  ///< "ready", "not ready" or "host away".
  };
  std::string owner;
  std::vector<Container> containers;
};
using RouteViews = std::map<std::string, RouteView>;

/// `is_linked`: whether this host reaches other hosts' containers in the network. `own_port`: where
/// other hosts' ingresses take HTTP requests.
IngressPlan plan_ingress(const ServedTable& table, const NodeId& self,
                         const std::function<bool(const std::string& network)>& is_linked,
                         std::uint16_t own_port, RouteViews* views = nullptr);

}  // namespace dockherd::agent
