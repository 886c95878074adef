// Herd-wide networks, as the agent's other parts see them. Puts together who is in which
// network, the connections between hosts, and the name server.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/network/endpoint_watcher.hpp"
#include "agent/network/firewall_watcher.hpp"
#include "agent/network/link_probe.hpp"
#include "agent/network/name_feed.hpp"
#include "agent/network/name_server.hpp"
#include "agent/network/network_directory.hpp"
#include "agent/network/network_linker.hpp"
#include "agent/state/herd.hpp"
#include "base/json_reader.hpp"

namespace dockherd::agent {

class NetworkService {
 public:
  /// Without `port`, networks are host-local. `names`: a server outside of the agent; null: the
  /// agent answers names itself.
  NetworkService(Herd& herd, docker_client::Docker& docker, LinkPort* port, NamesPort* names);

  void start();

  /// Whether containers in the network reach each other from host to host.
  bool is_linked(const std::string& name) const;

  /// The same, and also for the moment in which it follows a change of its hosts.
  bool is_connected(const std::string& name) const {
    return own(name) != nullptr && linker_.is_connected(*own(name));
  }
  /// The VNI of a network on this host; 0 when it is host-local.
  std::uint32_t vni_of(const std::string& name) const;
  /// Whether this host has any herd-wide network.
  bool has_linked() const { return !linker_.own().empty(); }
  /// The hosts that this host's networks do not reach, though they should.
  std::set<std::string> unreached() const { return probe_.unreached(); }
  /// What dockherd-net has last refused; empty when all is well, or when it is not there.
  const std::string& refusal() const { return linker_.refusal(); }
  /// Why names are not served; empty when they are.
  const std::string& names_failure() const { return feed_.failure(); }
  /// See NameFeed.
  asio::awaitable<bool> flush(TimePoint deadline) { return feed_.flush(deadline); }
  json firewall() const { return firewall_.report(); }
  /// Whether it looks for dockherd-net at all.
  bool will_link() const { return port_ != nullptr; }
  /// Whether is_linked() can be relied on, after a start.
  bool has_tried_to_link() const { return linker_.has_run(); }
  /// Networks with Docker's default MTU, whose longest packets the tunnel does not carry.
  std::vector<std::string> oversized() const;
  const std::vector<OwnNetwork>& own() const { return linker_.own(); }
  /// Null: the network is host-local.
  const OwnNetwork* own(const std::string& name) const { return linker_.own(name); }
  const NetworkDirectory& directory() const { return directory_; }
  /// Addresses that containers of several hosts have, as after a split: "10.0.0.5 in shop".
  std::vector<std::string> doubled_addresses() const { return directory_.doubled_addresses(); }
  /// Whether containers of this host find that name in the network.
  bool resolves(std::string_view name, const std::string& network) const {
    return !directory_.named(name, vni_of(network), "").empty();
  }

  void declare(const std::string& service, DeclaredNames names) {
    feed_.declare(service, std::move(names));
  }

  /// The running container with that address, on any host.
  std::optional<Endpoint> holder_of(std::uint32_t vni, const std::string& address) const {
    return directory_.at_address(address, vni);
  }

  /// To be called before a container is created here: waits until its networks are connected, and
  /// has it ask this agent for names.
  asio::awaitable<void> prepare(json& body);

 private:
  void tell_everything(const NodeId& to);
  void tell_sum(const NodeId& to);
  Result<void> take(const NodeId& from, const std::string& notice);
  void on_away(const NodeId& node);
  void tell(NetworksNotice change);
  void own_changed();
  void take_endpoints(const std::string& container, std::vector<Endpoint> endpoints);

  net::RedirectNames wanted_redirects() const;
  asio::awaitable<void> redirect_names();

  Herd& herd_;
  LinkPort* port_;
  NetworkDirectory directory_;
  NetworkLinker linker_;
  OutsideNames outside_;
  EndpointWatcher endpoints_;
  NamesPort* names_;
  std::optional<NameServer> own_names_;
  NameFeed feed_;
  FirewallWatcher firewall_;
  LinkProbe probe_;
  std::optional<net::RedirectNames> redirected_;  // As dockherd-net was last told; nothing: never.
  bool is_redirecting_ = false;
  std::map<std::string, std::set<std::uint32_t>>
      told_;                           // Containers, and the networks they are in.
  std::map<NodeId, TimePoint> asked_;  // When a host was asked for everything.
};

}  // namespace dockherd::agent
