#include "programs/net/net_server.hpp"

#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstring>

#include "programs/net/filters.hpp"
#include "programs/net/firewall_report.hpp"
#include "programs/net/programs.hpp"
#include "programs/net/tunnel.hpp"

namespace dockherd::net {

namespace {

constexpr std::size_t most_clients = 16;
/// For so long after the last agent is gone its sockets and ports wait for the next one.
constexpr int restart_seconds = 5;
/// After a boot the agent starts when Docker has started its containers.
constexpr int boot_seconds = 60;
constexpr unsigned seconds_between_looks = 10;

using Done = Result<std::vector<std::string>>;

Done done_or_why(const Result<void>& done) {
  if (!done) return done.error();
  return std::vector<std::string>();
}

/// Sends one datagram, with a copy of the descriptor if there is one.
void send_answer(int client, std::string text, int descriptor) {
  iovec part{text.data(), text.size()};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(int))> space{};
  msghdr message{};
  message.msg_iov = &part;
  message.msg_iovlen = 1;
  if (descriptor >= 0) {
    message.msg_control = space.data();
    message.msg_controllen = space.size();
    cmsghdr* control = CMSG_FIRSTHDR(&message);
    control->cmsg_level = SOL_SOCKET;
    control->cmsg_type = SCM_RIGHTS;
    control->cmsg_len = CMSG_LEN(sizeof descriptor);
    std::memcpy(CMSG_DATA(control), &descriptor, sizeof descriptor);
  }
  ::sendmsg(client, &message, MSG_NOSIGNAL | MSG_DONTWAIT);
}

}  // namespace

Result<OwnedDescriptor> listen_at(const std::string& path) {
  const auto failed = [&path] {
    return Error(errc::bad_config, path + ": " + std::strerror(errno));
  };
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path.size() >= sizeof address.sun_path) {
    return Error(errc::bad_config, path + ": longer than a socket's path may be");
  }
  std::copy(path.begin(), path.end(), address.sun_path);
  OwnedDescriptor listener(::socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0));
  if (!listener.is_open()) return failed();
  ::unlink(path.c_str());
  // Root and the socket's group.
  const mode_t before = ::umask(0117);
  const void* generic = &address;
  const int bound = ::bind(listener.get(), static_cast<const sockaddr*>(generic), sizeof address);
  ::umask(before);
  if (bound != 0 || ::listen(listener.get(), static_cast<int>(most_clients)) != 0) return failed();
  return listener;
}

void NetServer::each_second() {
  // The kernel does not count the changes of iptables' legacy backend.
  if (rules_.heal() || ++seconds_ % seconds_between_looks == 0) {
    guard_.follow_rules();
    local_ports_.follow_rules();
    mesh_.allow_relaying();
  }
  if (const auto repeated = resets_.repeat(); !repeated) complain_of(repeated.error().message);
  const auto routed = mesh_.route();
  const std::string failure = routed ? "" : routed.error().message;
  if (std::exchange(mesh_failure_, failure) != failure && !routed) complain_of(failure);
  seconds_alone_ = clients_.empty() ? seconds_alone_ + 1 : 0;
  if (seconds_alone_ != (had_client_ ? restart_seconds : boot_seconds)) return;
  if (!names_.empty()) names_.close_all();
  if (!redirects_.empty()) redirects_.remove_all();
  local_ports_.follow_rules();
}

Error NetServer::run() {
  using std::chrono::steady_clock;
  rules_.adopt();
  names_.restore(links_);
  mesh_.restore(links_);
  for (steady_clock::time_point next_second = steady_clock::now();;) {
    had_client_ = had_client_ || !clients_.empty();
    if (steady_clock::now() >= next_second) {
      each_second();
      next_second = steady_clock::now() + std::chrono::seconds(1);
    }
    std::vector<pollfd> watched{{listener_.get(), POLLIN, 0}};
    for (const OwnedDescriptor& client : clients_) watched.push_back({client.get(), POLLIN, 0});
    const auto left_ms =
        std::chrono::ceil<std::chrono::milliseconds>(next_second - steady_clock::now()).count();
    const int ready =
        ::poll(watched.data(), watched.size(), std::max(static_cast<int>(left_ms), 0));
    if (ready < 0 && errno != EINTR) {
      return {errc::internal, std::string("waiting for requests: ") + std::strerror(errno)};
    }
    if (ready <= 0) continue;
    std::vector<OwnedDescriptor> left;
    for (std::size_t i = 0; i < clients_.size(); ++i) {
      const bool stays = watched[i + 1].revents == 0 || serve(clients_[i].get());
      if (stays) left.push_back(std::move(clients_[i]));
    }
    clients_ = std::move(left);
    if (watched.front().revents != 0) accept();
  }
}

void NetServer::accept() {
  OwnedDescriptor client(::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC));
  if (client.is_open() && clients_.size() < most_clients) clients_.push_back(std::move(client));
}

bool NetServer::serve(int client) {
  std::string request(longest_request, '\0');
  const ssize_t size = ::recv(client, request.data(), request.size(), MSG_DONTWAIT);
  if (size < 0 && (errno == EAGAIN || errno == EINTR)) return true;
  if (size <= 0) return false;
  request.resize(static_cast<std::size_t>(size));
  const Answer answer = carry_out(request);
  send_answer(client, encode_answer(answer.words), answer.descriptor);
  return true;
}

NetServer::Answer NetServer::carry_out(const std::string& text) {
  const auto request = decode_request(text);
  if (!request) return {request.error()};
  return std::visit([this](const auto& each) { return carry_out(each); }, *request);
}

NetServer::Answer NetServer::carry_out(const ConnectBridge& request) {
  return {done_or_why(links_.connect(request))};
}

NetServer::Answer NetServer::carry_out(const Disconnect& request) {
  virtual_addresses_.remove(request.vni);
  return {done_or_why(links_.disconnect(request.vni))};
}

NetServer::Answer NetServer::carry_out(const SetVirtualAddresses& request) {
  return {done_or_why(virtual_addresses_.set(links_, request))};
}

NetServer::Answer NetServer::carry_out(const ListConnected&) {
  const auto connected = links_.connected();
  if (!connected) return {connected.error()};
  std::vector<std::string> words;
  for (const std::uint32_t vni : *connected) words.push_back(std::to_string(vni));
  return {std::move(words)};
}

NetServer::Answer NetServer::carry_out(const TakeOnlyFrom& request) {
  return {done_or_why(take_only_from(rules_, request))};
}

NetServer::Answer NetServer::carry_out(const OpenTunnel& request) {
  mesh_.stop();
  auto key = open_tunnel(links_, rules_, request);
  if (!key) return {key.error()};
  return {std::vector<std::string>{std::move(*key)}};
}

NetServer::Answer NetServer::carry_out(const SetTunnelHosts& request) {
  return {done_or_why(set_tunnel_hosts(request))};
}

NetServer::Answer NetServer::carry_out(const BindNames& request) {
  const auto descriptor = names_.bind(links_, request);
  if (!descriptor) return {descriptor.error()};
  return {std::vector<std::string>(), *descriptor};
}

NetServer::Answer NetServer::carry_out(const CloseToBridges& request) {
  return {done_or_why(close_to_bridges(rules_, request))};
}

NetServer::Answer NetServer::carry_out(const RedirectPorts& request) {
  RedirectPorts allowed = request;
  for (Redirect& each : allowed.ports) {
    if (each.is_published && guard_.guards_ipv4_alone()) each.also_ipv6 = false;
  }
  auto left_out = redirects_.set(allowed);
  local_ports_.apply();  // The next SetLocalPorts reports a failure.
  return {std::move(left_out)};
}

NetServer::Answer NetServer::carry_out(const SetLocalPorts& request) {
  const auto is_direct = local_ports_.set(request);
  if (!is_direct) return {is_direct.error()};
  return {*is_direct ? std::vector<std::string>{"direct"} : std::vector<std::string>()};
}

NetServer::Answer NetServer::carry_out(const ResetConnections& request) {
  const auto count = resets_.begin(request);
  if (!count) return {count.error()};
  return {std::vector{std::to_string(*count)}};
}

NetServer::Answer NetServer::carry_out(const DropSession& request) {
  return {done_or_why(mesh_.drop_session(request.inside))};
}

NetServer::Answer NetServer::carry_out(const ListBrokenLinks&) {
  std::vector<std::string> hosts;
  for (const IpAddress& host : mesh_.broken_links()) hosts.push_back(host.to_string());
  return {std::move(hosts)};
}

NetServer::Answer NetServer::carry_out(const LimitRates& request) {
  return {done_or_why(limit_rates(rules_, request))};
}

NetServer::Answer NetServer::carry_out(const SetTunnelMtu& request) {
  return {done_or_why(links_.set_tunnel_mtu(request.mtu))};
}

NetServer::Answer NetServer::carry_out(const RedirectNames& request) {
  return {done_or_why(names_.redirect(links_, request))};
}

NetServer::Answer NetServer::carry_out(const SetMesh& request) {
  return {done_or_why(mesh_.set(links_, request))};
}

NetServer::Answer NetServer::carry_out(const GuardPorts& request) {
  const auto done = guard_.set(request);
  return {done ? std::vector<std::string>() : std::vector{done.error().message}};
}

NetServer::Answer NetServer::carry_out(const CountDropped& request) {
  if (counted_ != request) {
    if (auto done = rules_.replace(counting_table, counting_chains(request)); !done)
      return {done.error()};
    counted_ = request;
  }
  const auto listed =
      run_program({"nft", std::string("list counters table ") + counting_table + "; list chains"});
  if (!listed) return {listed.error()};
  std::vector<std::string> words = dropped_in(*listed);
  if (!words.empty()) words.push_back("firewall=" + firewall_in(*listed));
  if (has_dockers_rules(*listed)) {
    has_seen_dockers_rules_ = true;
  } else if (has_seen_dockers_rules_) {
    words.emplace_back(dockers_rules_are_gone);
  }
  return {std::move(words)};
}

}  // namespace dockherd::net
