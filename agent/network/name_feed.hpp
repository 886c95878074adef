// Keeps the name server up to date with what this agent knows. It is sent the hosts that have
// changed.
#pragma once

#include "agent/network/endpoint_watcher.hpp"
#include "agent/network/names_port.hpp"
#include "agent/network/network_linker.hpp"
#include "base/wakeup.hpp"

namespace dockherd::agent {

class NameFeed {
 public:
  NameFeed(Herd& herd, const NetworkDirectory& directory, const NetworkLinker& linker,
           const EndpointWatcher& endpoints)
      : herd_(herd),
        directory_(directory),
        linker_(linker),
        endpoints_(endpoints),
        wakeup_(herd.tasks.executor()) {}

  /// `server` outlives the host's tasks.
  void start(NamesPort& server);
  void wake() { wakeup_.wake(); }
  /// Waits until names and virtual IPs reflect all that this agent knows now, and returns whether
  /// they do.
  asio::awaitable<bool> flush(TimePoint deadline);
  /// Replaces the names of that service.
  void declare(const std::string& service, DeclaredNames names);

  /// Whether containers of the network can ask at its gateway. Waits a moment for a network that is
  /// new.
  asio::awaitable<bool> serves(OwnNetwork network);
  /// Why the server cannot be told anything; empty when all is well.
  const std::string& failure() const { return failure_; }

 private:
  struct ToldHost {
    std::string hostname, sum;
    bool is_away = false;
  };

  asio::awaitable<void> run(NamesPort& server);
  NamesUpdate next_update();

  Herd& herd_;
  const NetworkDirectory& directory_;
  const NetworkLinker& linker_;
  const EndpointWatcher& endpoints_;
  Wakeup wakeup_;
  NamesUpdate told_;  // Its networks and askers; is_first: there has been an update.
  std::map<NodeId, ToldHost> told_hosts_;
  std::map<std::string, DeclaredNames> declared_;  // By service.
  bool has_new_declarations_ = false;
  std::set<std::string> answered_for_;  // Ids of networks.
  NamesPort::Gateways gateways_;
  std::string failure_;
  std::uint64_t flushes_asked_ = 0, flushes_done_ = 0;
};

}  // namespace dockherd::agent
