#include "programs/net/mesh_routes.hpp"

#include <algorithm>

#include "base/address.hpp"
#include "base/split.hpp"
#include "base/text.hpp"

namespace dockherd::net {

namespace {

/// WireGuard renews a session after 120 s and gives it up after 180 s.
constexpr std::int64_t session_seconds = 180;
/// Keeps a NAT's mapping open, and makes hosts try a handshake without any traffic.
constexpr const char* keepalive_seconds = "25";
constexpr std::size_t relays_tried = 4;
constexpr std::int64_t seconds_for_a_relay = 4;

const TunnelPeer& peer_with(const TunnelPeers& peers, const std::string& key) {
  static const TunnelPeer none;
  const auto found = peers.find(key);
  return found == peers.end() ? none : found->second;
}

bool has_session(const TunnelPeer& peer, std::int64_t now) {
  return peer.handshake != 0 && now - peer.handshake < session_seconds;
}

const std::string& key_in_use(const MeshHost& host, const TunnelPeers& peers) {
  return *std::ranges::max_element(
      host.keys, {}, [&peers](const std::string& key) { return peer_with(peers, key).handshake; });
}

std::string subnet_of(const MeshHost& host) {
  return host.inside.to_string() + "/32";
}

/// Its arguments outlive it.
class RelayChoice {
 public:
  RelayChoice(const SetMesh& wanted, const TunnelPeers& peers, std::int64_t now,
              const std::set<IpAddress>& silent)
      : wanted_(wanted), peers_(peers), now_(now), silent_(silent) {
    for (const MeshHost& host : wanted.hosts) {
      if (is_direct(host)) direct_.push_back(&host);
    }
  }

  const std::vector<const MeshHost*>& direct() const { return direct_; }

  const MeshHost& next_hop_to(const MeshHost& host) const {
    // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): the host is never a temporary.
    if (is_direct(host) || direct_.empty()) return host;
    const MeshHost* relay =
        silent_.contains(host.inside) ? whose_turn_for(host) : current_for(host);
    if (relay != nullptr) return *relay;
    const auto first =
        std::ranges::find_if(direct_, [this](const MeshHost* each) { return is_usable(*each); });
    return first == direct_.end() ? *direct_.front() : **first;
  }

 private:
  bool is_direct(const MeshHost& host) const {
    return has_session(peer_with(peers_, key_in_use(host, peers_)), now_);
  }
  bool is_usable(const MeshHost& relay) const {
    return is_direct(relay) && !silent_.contains(relay.inside);
  }

  const MeshHost* current_for(const MeshHost& host) const {
    for (const MeshHost* relay : direct_) {
      if (is_usable(*relay) &&
          peer_with(peers_, key_in_use(*relay, peers_)).allowed.contains(subnet_of(host)))
        return relay;
    }
    return nullptr;
  }

  /// Both ends choose the same relay: they have the same list, and go through it by the clock.
  const MeshHost* whose_turn_for(const MeshHost& host) const {
    std::vector<const MeshHost*> tried;
    for (const MeshHost& each : wanted_.hosts) {
      if (&each != &host && tried.size() < relays_tried) tried.push_back(&each);
    }
    const auto turn = static_cast<std::size_t>(now_ / seconds_for_a_relay);
    for (std::size_t i = 0; i < tried.size(); ++i) {
      const MeshHost* relay = tried[(turn + i) % tried.size()];
      if (is_usable(*relay)) return relay;
    }
    return nullptr;
  }

  const SetMesh& wanted_;
  const TunnelPeers& peers_;
  std::int64_t now_;
  const std::set<IpAddress>& silent_;
  std::vector<const MeshHost*> direct_;
};

/// An address that a host has called from is better than the one in the list, as long as it works.
void add_changes(std::vector<std::string>& changes, const std::string& key,
                 const TunnelPeers& peers, const TunnelPeer& wanted, std::int64_t now) {
  const TunnelPeer& peer = peer_with(peers, key);
  std::vector<std::string> own;
  if (!wanted.endpoint.empty() && wanted.endpoint != peer.endpoint && !has_session(peer, now))
    own = {"endpoint", wanted.endpoint};
  if (!peers.contains(key) || !own.empty())
    own.insert(own.end(), {"persistent-keepalive", keepalive_seconds});
  if (wanted.allowed != peer.allowed)
    own.insert(own.end(),
               {"allowed-ips", join({wanted.allowed.begin(), wanted.allowed.end()}, ",")});
  if (own.empty()) return;
  changes.insert(changes.end(), {"peer", key});
  changes.insert(changes.end(), own.begin(), own.end());
}

}  // namespace

TunnelPeers read_tunnel_peers(std::string_view dump) {
  TunnelPeers peers;
  for (const std::string_view line : split_at(dump, "\n")) {
    // Key, preshared key, endpoint, allowed IPs, handshake, received, sent, keepalive. The link's
    // own line is shorter.
    const auto columns = split_at(line, "\t");
    if (columns.size() < 8) continue;
    TunnelPeer& peer = peers[std::string(columns[0])];
    if (columns[2] != "(none)") peer.endpoint = columns[2];
    for (const std::string_view subnet : split_at(columns[3], ",")) {
      if (subnet != "(none)") peer.allowed.emplace(subnet);
    }
    peer.handshake = std::max<std::int64_t>(digits_of(columns[4]), 0);
  }
  return peers;
}

MeshRoutes route_mesh(const SetMesh& wanted, const TunnelPeers& peers, std::int64_t now,
                      const std::set<IpAddress>& silent) {
  const RelayChoice relays(wanted, peers, now, silent);
  MeshRoutes routes;
  TunnelPeers planned;
  for (const MeshHost& host : wanted.hosts) {
    for (const std::string& key : host.keys)
      planned[key].endpoint =
          host.outside ? HostPort{host.outside->to_string(), wanted.port}.text() : "";
    const MeshHost& next = relays.next_hop_to(host);
    planned[key_in_use(next, peers)].allowed.insert(subnet_of(host));
    if (&next != &host && relays.direct().size() > 1) routes.watched.push_back(host.inside);
  }
  const std::size_t watched =
      routes.watched.empty() ? 0 : std::min(relays.direct().size(), relays_tried);
  for (std::size_t i = 0; i < watched; ++i) routes.watched.push_back(relays.direct()[i]->inside);
  for (const auto& [key, peer] : planned) add_changes(routes.changes, key, peers, peer, now);
  for (const auto& [key, peer] : peers) {
    if (!planned.contains(key))
      routes.changes.insert(routes.changes.end(), {"peer", key, "remove"});
  }
  return routes;
}

}  // namespace dockherd::net
