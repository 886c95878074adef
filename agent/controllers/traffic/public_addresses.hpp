// The addresses that visitors should be sent to, as hosts come and go. Pure.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "agent/state/node_table.hpp"
#include "config/hosts/tunnel_hosts.hpp"

namespace dockherd::agent {

class PublicAddresses {
 public:
  /// How long a host stays in the list without an agent, by its name.
  using Patience = std::function<Duration(const std::string&)>;

  /// `listed` tells an agent that has restarted about hosts that are down.
  void update(const NodeTable& nodes, const config::TunnelHosts& listed, const Patience& patience,
              TimePoint now);
  void forget(const std::string& host) { hosts_.erase(host); }

  /// If any host has a public address, the private addresses of others are left out, unless they
  /// were configured.
  std::set<std::string> list() const;
  /// False while a host's agent has just started, and nothing earlier is known about that host.
  bool is_complete() const { return is_complete_; }

 private:
  struct Host {
    std::vector<std::string> addresses;
    bool is_private = false, is_available = false;
    TimePoint last_seen;
  };

  std::map<std::string, Host> hosts_;  // By name.
  bool is_complete_ = false;
  bool has_unseen_public_host_ = false;
};

std::vector<std::string> public_addresses_of(const NodeStatus& host);

}  // namespace dockherd::agent
