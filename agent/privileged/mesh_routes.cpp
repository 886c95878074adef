#include "agent/privileged/mesh_routes.hpp"

#include <algorithm>

#include "base/address.hpp"
#include "base/split.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

namespace {

/// WireGuard renews a session after 120 s and gives it up after 180 s.
constexpr std::int64_t session_seconds = 180;
/// Keeps a NAT's mapping open, and makes hosts try a handshake without any traffic.
constexpr const char* keepalive_seconds = "25";
constexpr std::size_t watched_relays = 3;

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
  const auto is_direct = [&](const MeshHost& host) {
    return has_session(peer_with(peers, key_in_use(host, peers)), now);
  };
  MeshRoutes routes;
  const MeshHost* relay = nullptr;
  const bool needs_relay = !std::ranges::all_of(wanted.hosts, is_direct);
  for (const MeshHost& host : wanted.hosts) {
    if (!needs_relay || !is_direct(host) || routes.relays.size() == watched_relays) continue;
    routes.relays.push_back(host.inside);
    if (relay == nullptr || (silent.contains(relay->inside) && !silent.contains(host.inside)))
      relay = &host;
  }
  TunnelPeers planned;
  for (const MeshHost& host : wanted.hosts) {
    for (const std::string& key : host.keys)
      planned[key].endpoint =
          host.outside ? HostPort{host.outside->to_string(), wanted.port}.text() : "";
    const MeshHost& next = relay == nullptr || is_direct(host) ? host : *relay;
    planned[key_in_use(next, peers)].allowed.insert(host.inside.to_string() + "/32");
  }
  for (const auto& [key, peer] : planned) add_changes(routes.changes, key, peers, peer, now);
  for (const auto& [key, peer] : peers) {
    if (!planned.contains(key))
      routes.changes.insert(routes.changes.end(), {"peer", key, "remove"});
  }
  return routes;
}

}  // namespace dockherd::agent
