#include "programs/net/mesh.hpp"

#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <ctime>
#include <fstream>

#include "programs/net/filters.hpp"
#include "programs/net/mesh_routes.hpp"
#include "programs/net/programs.hpp"
#include "programs/net/tunnel.hpp"

namespace dockherd::net {

namespace {

constexpr std::uint16_t discard_port = 9;
constexpr int misses_of_a_silent_host = 3;

OwnedDescriptor begin_to_connect(const IpAddress& host) {
  OwnedDescriptor socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(discard_port);
  address.sin_addr.s_addr = htonl(host.to_v4().to_uint());
  const void* generic = &address;
  const bool has_begun =
      ::connect(socket.get(), static_cast<const sockaddr*>(generic), sizeof address) == 0 ||
      errno == EINPROGRESS;
  return has_begun ? std::move(socket) : OwnedDescriptor();
}

bool was_answered(const OwnedDescriptor& socket) {
  pollfd connecting{socket.get(), POLLOUT, 0};
  int error = 0;
  socklen_t size = sizeof error;
  return ::poll(&connecting, 1, 0) == 1 &&
         ::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &error, &size) == 0 &&
         (error == 0 || error == ECONNREFUSED);
}

bool has_had_handshake(const MeshHost& host, const TunnelPeers& peers) {
  return std::ranges::any_of(host.keys, [&peers](const std::string& key) {
    return peers.contains(key) && peers.at(key).handshake != 0;
  });
}

}  // namespace

Result<void> Mesh::set(Links& links, const SetMesh& wanted) {
  const bool is_open = wanted_ && links.has_tunnel() && wanted_->port == wanted.port &&
                       wanted_->private_key == wanted.private_key &&
                       wanted_->inside == wanted.inside;
  if (is_open && wanted_ == wanted) return {};
  if (!is_open) {
    if (auto done =
            keep_containers_out_of_mesh(rules_, static_cast<std::uint16_t>(wanted.port + 1));
        !done)
      return done;
    if (auto done = make_tunnel(links); !done) return done;
    // The same key and port again leave the sessions as they are.
    const auto set = run_program({"wg", "set", std::string(tunnel_name), "listen-port",
                                  std::to_string(wanted.port), "private-key", "/dev/stdin"},
                                 wanted.private_key);
    if (!set) return set.error();
    if (auto done = links.use_tunnel(wanted.inside); !done) return done;
  }
  wanted_ = wanted;
  if (!file_.empty()) {
    const std::string text = encode_request(wanted);
    const OwnedDescriptor file(
        ::open(file_.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
    if (::write(file.get(), text.data(), text.size()) < 0)
      complain_of(file_ + " cannot be written");
  }
  allow_relaying();
  return route();
}

void Mesh::restore(Links& links) {
  std::string text;
  std::getline(std::ifstream(file_), text);
  const auto request = decode_request(text);
  if (request && std::holds_alternative<SetMesh>(*request) && links.has_tunnel())
    wanted_ = std::get<SetMesh>(*request);
}

void Mesh::stop() {
  wanted_.reset();
  ::unlink(file_.c_str());
}

/// `wg` has no command for that, so the peer is removed, and route() adds it again.
Result<void> Mesh::drop_session(const IpAddress& inside) {
  if (!wanted_) return {};
  const auto host = std::ranges::find(wanted_->hosts, inside, &MeshHost::inside);
  if (host == wanted_->hosts.end()) return {};
  const auto dump = run_program({"wg", "show", std::string(tunnel_name), "dump"});
  if (!dump) return dump.error();
  // Two hosts behind NATs never have a session, and that is no fault.
  if (!has_had_handshake(*host, read_tunnel_peers(*dump))) return {};
  broken_links_.insert(inside);
  std::vector<std::string> command{"wg", "set", std::string(tunnel_name)};
  for (const std::string& key : host->keys) command.insert(command.end(), {"peer", key, "remove"});
  if (auto done = run_program(std::move(command)); !done) return done.error();
  return route();
}

Result<void> Mesh::route() {
  if (!wanted_) return {};
  const auto dump = run_program({"wg", "show", std::string(tunnel_name), "dump"});
  if (!dump) return dump.error();
  std::set<IpAddress> silent;
  for (const auto& [host, state] : probes_) {
    if (state.misses >= misses_of_a_silent_host) silent.insert(host);
  }
  const TunnelPeers peers = read_tunnel_peers(*dump);
  std::erase_if(broken_links_, [&peers, &hosts = wanted_->hosts](const IpAddress& inside) {
    const auto host = std::ranges::find(hosts, inside, &MeshHost::inside);
    return host == hosts.end() || has_had_handshake(*host, peers);
  });
  MeshRoutes routes = route_mesh(*wanted_, peers, std::time(nullptr), silent);
  probe(routes.watched);
  if (routes.changes.empty()) return {};
  routes.changes.insert(routes.changes.begin(), {"wg", "set", std::string(tunnel_name)});
  if (auto done = run_program(std::move(routes.changes)); !done) return done.error();
  return {};
}

void Mesh::probe(const std::vector<IpAddress>& hosts) {
  std::map<IpAddress, Probe> next;
  for (const IpAddress& host : hosts) {
    const auto last = probes_.find(host);
    const bool has_missed = last != probes_.end() && !was_answered(last->second.socket);
    next[host] = {begin_to_connect(host), has_missed ? last->second.misses + 1 : 0};
  }
  probes_ = std::move(next);
}

/// Without iptables there is no such policy.
void Mesh::allow_relaying() const {
  if (!wanted_) return;
  const std::string tunnel(tunnel_name);
  const auto rule = [&tunnel](const char* action) {
    return run_program(
        {"iptables", "-w", action, "FORWARD", "-i", tunnel, "-o", tunnel, "-j", "ACCEPT"});
  };
  if (!rule("-C")) rule("-I");
}

}  // namespace dockherd::net
