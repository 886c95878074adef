// How a container of this host asks for names, read from its inspection. Pure.
//
// A container that the herd has created in a herd-wide network has the agent as its first name
// server. Any other cannot be given one later, so what it asks of its own first server is
// redirected to the agent.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "agent/network/own_networks.hpp"
#include "base/json_reader.hpp"

namespace dockherd::agent {

struct NameAsker {
  /// It has asked for no name servers of its own, and a network of it leads outside. Names outside
  /// are then asked of the servers that the host has at that moment, as Docker does.
  bool has_hosts_servers = false;
  std::map<std::string, std::string> links;  ///< Containers' names, by their alias in lower case.

  /// The name server whose questions are redirected; empty: none is.
  std::string redirected_server;
  /// The agent passes on to it what it cannot answer. That would be a way out of internal networks.
  bool is_forwarded = false;
  std::string gateway;                 ///< Where they go.
  std::string address;                 ///< The container's in that gateway's network.
  std::vector<std::string> addresses;  ///< In all its networks: a question may come from any.

  /// Its daemon asks a server on the host's loopback for it, which cannot be redirected; or it asks
  /// nobody for names without a dot.
  bool misses_other_hosts = false;
  std::set<std::string> dependencies =
      {};  ///< The services of Compose's `depends_on`, in lower case.

  bool operator==(const NameAsker&) const = default;
};

/// `host`: the name servers that the daemon gives to containers without any of their own.
NameAsker name_asker_in(const json& inspection, const std::vector<OwnNetwork>& networks,
                        const Resolvers& host);

}  // namespace dockherd::agent
