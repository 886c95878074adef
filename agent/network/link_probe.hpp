// Finds hosts that a network should reach and does not, as when a firewall drops the packets. It
// queries their name servers through the network.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <set>
#include <string>

#include "agent/network/network_directory.hpp"
#include "agent/network/network_linker.hpp"
#include "agent/state/herd.hpp"

namespace dockherd::agent {

class LinkProbe {
 public:
  LinkProbe(Herd& herd, const NetworkLinker& linker, const NetworkDirectory& directory)
      : herd_(herd), linker_(linker), directory_(directory) {}

  void start();
  /// Hostnames, as of the last rounds.
  std::set<std::string> unreached() const;

 private:
  asio::awaitable<void> run();
  asio::awaitable<bool> answers(std::string gateway);

  Herd& herd_;
  const NetworkLinker& linker_;
  const NetworkDirectory& directory_;
  std::map<NodeId, int> failures_;  // Rounds in a row.
};

}  // namespace dockherd::agent
