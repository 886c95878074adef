// Connects this host's networks with those of other hosts, by dockherd-net. It compares what is
// with what has to be whenever something has changed, and now and then in any case: so a bridge
// that dockerd has recreated, or a host that has restarted, is connected again by itself.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/experimental/channel.hpp>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include <set>
#include "agent/network/link_mtu.hpp"
#include "agent/network/link_port.hpp"
#include "agent/network/linked_hosts.hpp"
#include "agent/network/network_directory.hpp"
#include "agent/network/own_networks.hpp"
#include "agent/state/herd.hpp"
#include "docker_client/docker.hpp"

namespace dockherd::agent {

class NetworkLinker {
 public:
  /// Without `port`, networks are host-local.
  NetworkLinker(Herd& herd, docker_client::Docker& docker, NetworkDirectory& directory,
                LinkPort* port);

  /// Called when this host's networks have changed, and once at the start.
  void on_own_networks(std::function<void()> changed) { own_changed_ = std::move(changed); }
  /// Called when hosts have been taken out of the directory.
  void on_hosts_gone(std::function<void()> gone) { hosts_gone_ = std::move(gone); }
  void start();
  /// Something has changed: a network, a host, or who has which network.
  void wake();
  /// dockerd may have recreated its bridges.
  void daemon_came_back();
  /// A container runs on that host. If its address was on another before, the kernel learns its way
  /// again.
  void note_endpoint(const NodeId& node, const Endpoint& endpoint);

  const std::vector<OwnNetwork>& own() const { return own_; }
  /// Whether the daemon has listed its networks since this agent started.
  bool has_read() const { return read_; }
  /// Whether it has tried to connect them.
  bool has_run() const { return has_run_; }
  const OwnNetwork* own(const std::string& name) const;
  /// What dockherd-net has last refused; empty when all is well, or when it is not there.
  const std::string& refusal() const { return refusal_; }
  /// Whether the network is connected to all hosts that have it.
  bool is_linked(const OwnNetwork& network) const;
  /// Whether it has been connected, even if its hosts have just changed.
  bool is_connected(const OwnNetwork& network) const { return connected_.contains(network.vni); }
  /// Waits a moment for a network that was created just now. Null: it is host-local.
  asio::awaitable<const OwnNetwork*> wait_for(std::string name);

 private:
  asio::awaitable<void> run();
  asio::awaitable<void> wait_for_wake();
  asio::awaitable<void> read_networks();
  asio::awaitable<Result<void>> bring_in_line();
  asio::awaitable<Result<void>> open_way();
  asio::awaitable<void> set_tunnel_mtu(bool is_open);
  asio::awaitable<Result<void>> lead_to_hosts();
  asio::awaitable<Result<void>> close_agents_ports();
  asio::awaitable<Result<void>> connect(OwnNetwork network);
  asio::awaitable<Result<void>> remove_unused();
  net::NetRequest hosts_request() const;
  net::ConnectBridge wanted_for(const OwnNetwork& network) const;
  void tell(const std::string& address, const std::string& key);
  net::Unnamed unnamed() const;
  void note(const Result<void>& done);

  Herd& herd_;
  docker_client::Docker& docker_;
  NetworkDirectory& directory_;
  LinkPort* port_;
  std::function<void()> own_changed_, hosts_gone_;
  std::vector<OwnNetwork> own_;
  bool read_ = false, has_run_ = false;
  LinkedHosts hosts_;
  std::string told_hosts_;                                 // The last request that told them.
  std::string told_closed_;                                // The same for close_agents_ports().
  std::map<std::uint32_t, net::ConnectBridge> connected_;  // By VNI, as last asked for.
  std::map<std::pair<std::uint32_t, std::string>, NodeId> last_hosts_;  // By VNI and address.
  std::set<std::uint32_t> to_learn_again_;
  bool all_again_ = true;  // Do everything again, also what seems to be done.
  std::string failure_;    // Why networks are host-local; empty when they are not.
  std::string refusal_;
  std::int64_t link_mtu_ = dockers_mtu;
  std::uint32_t tunnel_mtu_ = 0;  // As last asked for.
  asio::experimental::channel<void(boost::system::error_code)> wake_;
};

}  // namespace dockherd::agent
