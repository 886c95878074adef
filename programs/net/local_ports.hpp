// Decides which client address this host's containers see at their published ports: the real one
// where the kernel can forward the connection, and otherwise none from their own subnet.
#pragma once

#include "programs/net/links.hpp"
#include "programs/net/redirects.hpp"

namespace dockherd::net {

class LocalPorts {
 public:
  LocalPorts(Links& links, NftTables& rules, const Redirects& redirects)
      : links_(links), rules_(rules), redirects_(redirects) {}

  /// Returns whether clients can go straight to containers.
  Result<bool> set(SetLocalPorts wanted);
  /// Call this when the redirects have changed.
  Result<void> apply();
  /// Call this when the firewall may have changed. Docker empties its chains when it starts.
  void follow_rules();

 private:
  Links& links_;
  NftTables& rules_;
  const Redirects& redirects_;
  std::optional<SetLocalPorts> wanted_;
  std::optional<bool> is_accepted_;  // By Docker's firewall; nothing: not checked.
  std::set<std::string> uplinks_;    // As of that check.
  std::optional<std::string> table_;
  std::set<std::pair<std::uint16_t, IpAddress>> udp_targets_;
};

}  // namespace dockherd::net
