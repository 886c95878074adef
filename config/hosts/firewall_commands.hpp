// The commands that let the herd's traffic through a host's firewall. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "base/json_reader.hpp"
#include "config/hosts/default_ports.hpp"

namespace dockherd::config {

struct FirewallNeeds {
  std::string program;          ///< As programs/net/firewall_report names it, or "ip6tables".
  std::set<std::string> kinds;  ///< Its kinds of traffic, and "beacons".
  std::int64_t network_port = default_network_port, ingress_port = default_ingress_port;
  std::vector<std::int64_t> agent_ports = {};
};

/// From "firewall" in a row of list-nodes.
FirewallNeeds firewall_needs_in(const json& report);

/// For root. With ufw and firewalld they last over a boot.
std::vector<std::string> firewall_commands(const FirewallNeeds& needs);

}  // namespace dockherd::config
