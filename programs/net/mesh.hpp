// The tunnel when it carries all traffic between hosts. Its routes are kept here and not in the
// agent, so that they follow a failure while an agent is away.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "base/owned_descriptor.hpp"
#include "programs/net/links.hpp"
#include "programs/net/nft_tables.hpp"

namespace dockherd::net {

class Mesh {
 public:
  /// The last request is kept in a file of that folder, unless it is empty.
  Mesh(NftTables& rules, std::string state_folder)
      : rules_(rules), file_(state_folder.empty() ? "" : std::move(state_folder) + "/mesh") {}

  /// Goes on with the tunnel that an earlier run of this program has left.
  void restore(Links& links);

  Result<void> set(Links& links, const SetMesh& wanted);
  /// Leaves the tunnel as it is, to whoever sets it up in another way.
  void stop();

  /// See DropSession. By itself, WireGuard keeps the session of a broken link for three minutes.
  Result<void> drop_session(const IpAddress& inside);
  const std::set<IpAddress>& broken_links() const { return broken_links_; }

  /// To be called each second.
  Result<void> route();
  /// Docker has iptables drop what is forwarded. This lets through what hosts send by way of this
  /// one.
  void allow_relaying() const;

 private:
  /// A connection to a closed port of a host. Its kernel refuses that, and so shows that it is
  /// there.
  struct Probe {
    OwnedDescriptor socket;
    int misses = 0;
  };

  void probe(const std::vector<IpAddress>& hosts);

  NftTables& rules_;
  std::string file_;
  std::optional<SetMesh> wanted_;
  std::map<IpAddress, Probe> probes_;
  std::set<IpAddress> broken_links_;
};

}  // namespace dockherd::net
