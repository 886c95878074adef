// Sends what comes for a port of this host to another of its ports, by nftables. Docker's own rules
// come first, and a port that a program of this host uses stays that program's.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "programs/net/netlink.hpp"
#include "programs/net/nft_tables.hpp"
#include "programs/net/requests.hpp"

namespace dockherd::net {

class Redirects {
 public:
  explicit Redirects(NftTables& rules) : rules_(rules) {}

  /// Returns the ports that are in use: "tcp:80".
  Result<std::vector<std::string>> set(const RedirectPorts& wanted);

  /// Without an agent nobody answers on these ports.
  void remove_all();
  bool empty() const { return !table_ || table_->empty(); }
  /// Whether the port is redirected for all clients.
  bool is_public(bool is_udp, std::uint16_t port) const { return public_.contains({is_udp, port}); }

 private:
  void note_udp_ports(const std::vector<Redirect>& ports);

  NftTables& rules_;
  std::set<std::pair<bool, std::uint16_t>> public_;
  bool has_route_ = false;                                       // For port_addresses.
  std::set<std::pair<std::uint16_t, std::uint16_t>> udp_ports_;  // From and to.
  std::optional<std::string> table_;  // As it is set; nothing: this program has just started.
};

}  // namespace dockherd::net
