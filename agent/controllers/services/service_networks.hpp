// Keeps the networks of services on this host. A prune at a daemon removes those that no container
// uses there, so each service's record has the definitions from which they are recreated.
#pragma once

#include "agent/controllers/services/swarm_hosts.hpp"
#include "agent/state/host_daemon.hpp"
#include "engine_api/networks/herd_networks.hpp"

namespace dockherd::agent {

/// For TaskRevision::network_definitions. Null when no host has the network. Where hosts have
/// different ones of that name, it is that of most hosts, and in a tie the `previous` one. Pure.
json definition_of(const engine_api::NetworkSearch& network, const json& previous = {});

/// Creates those networks of the revision that this host lacks, and replaces outdated ones.
asio::awaitable<Result<void>> provide_networks(const Daemons& daemons,
                                               const TaskRevision& revision);

/// Those of the `definitions` whose networks no host has.
asio::awaitable<std::map<std::string, json>> removed_networks(
    const Daemons& daemons, std::map<std::string, json> definitions);
/// Creates those on this host, from which the others copy them.
asio::awaitable<Result<void>> recreate_removed_networks(const Daemons& daemons,
                                                        std::map<std::string, json> definitions);

class ServiceNetworks {
 public:
  ServiceNetworks(Herd& herd, Store& store, const Daemons& daemons, ServiceBook& book,
                  SwarmHosts& hosts, ControlLoop& loop);

 private:
  void reconcile();
  asio::awaitable<Result<void>> restore_missing();
  asio::awaitable<Result<void>> add_definitions(std::shared_ptr<const Service> service);

  Store& store_;
  const Daemons& daemons_;
  ServiceBook& book_;
  SwarmHosts& hosts_;
  ControlLoop& loop_;
  bool needs_check_ = true;
  std::set<std::string> missing_;  // The networks that the last check did not find.
};

}  // namespace dockherd::agent
