#include "agent/network/network_linker.hpp"

#include <algorithm>
#include <boost/asio/use_awaitable.hpp>
#include <set>

#include "agent/state/docker_watcher.hpp"
#include "base/address.hpp"
#include "base/network_names.hpp"
#include "base/split.hpp"
#include "base/text_file.hpp"
#include "base/with_deadline.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/networks/network_span.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds links_compared_again{60};
/// The ports of daemons, of agents with the package's settings, and of other hosts' ingresses.
constexpr std::uint16_t usual_ports[] = {2375, 2376, 5671, 7400, 7401, 7402, 7403,
                                         7404, 7405, 7406, 7407, 7408, 7409, 7483};
constexpr std::chrono::seconds links_tried_again{1};
// How often to look for dockherd-net while it is not there.
constexpr std::chrono::seconds looked_for_again{15};
constexpr std::chrono::seconds longest_link_wait{2};
constexpr std::chrono::milliseconds link_poll_interval{2};
constexpr std::size_t most_addresses_remembered = 100'000;

}  // namespace

NetworkLinker::NetworkLinker(Herd& herd, docker_client::Docker& docker, NetworkDirectory& directory,
                             LinkPort* port)
    : herd_(herd),
      docker_(docker),
      directory_(directory),
      port_(port),
      wake_(herd.tasks.executor(), 1) {}

void NetworkLinker::start() {
  if (port_ != nullptr) herd_.tasks.spawn("networks", run());
}

void NetworkLinker::wake() {
  wake_.try_send(boost::system::error_code());
}

asio::awaitable<void> NetworkLinker::wait_for_wake() {
  co_await wake_.async_receive(asio::use_awaitable);
}

asio::awaitable<void> NetworkLinker::run() {
  for (;;) {
    co_await read_networks();
    const auto done = co_await bring_in_line();
    const bool stays_away = !done && !failure_.empty() && done.error().code == errc::not_sent;
    note(done);
    has_run_ = true;
    Duration pause = done ? links_compared_again : links_tried_again;
    if (stays_away) pause = looked_for_again;
    const bool hands_over = done && hosts_.is_handing_over();
    if (hands_over) pause = links_tried_again;
    const bool woken =
        co_await with_deadline(herd_.clock, wait_for_wake(), herd_.clock.now() + pause);
    all_again_ = all_again_ || !(woken || hands_over) || !done;
  }
}

/// Logs a failure when it begins and when it ends.
void NetworkLinker::note(const Result<void>& done) {
  const std::string failure = done ? "" : done.error().message;
  if (done) all_again_ = false;
  if (failure == failure_) return;
  failure_ = failure;
  refusal_ = !done && done.error().code == errc::declined ? failure : "";
  if (done) {
    herd_.log->info("networks are connected with other hosts");
  } else if (!refusal_.empty()) {
    herd_.log->warn("networks are not all connected with other hosts error={}",
                    loggable(failure, 512));
  } else {
    herd_.log->info("networks are host-local reason={}", loggable(failure, 512));
  }
}

void NetworkLinker::daemon_came_back() {
  all_again_ = true;
  wake();
}

/// Docker before 28 derives the MAC address from the IP address, and does not announce it: frames
/// for a container that has moved would go to its old host for half a minute.
void NetworkLinker::note_endpoint(const NodeId& node, const Endpoint& endpoint) {
  if (last_hosts_.size() >= most_addresses_remembered) last_hosts_.clear();
  NodeId& last = last_hosts_.try_emplace({endpoint.vni, endpoint.address}, node).first->second;
  if (std::exchange(last, node) == node || !connected_.contains(endpoint.vni)) return;
  to_learn_again_.insert(endpoint.vni);
  wake();
}

asio::awaitable<void> NetworkLinker::read_networks() {
  const json filters{{"label", json::array({std::string(span_label)})}};
  docker_client::DockerRequest list(
      "GET", "/networks?filters=" + docker_client::url_encode(dump_json(filters)),
      herd_.clock.now() + limits::docker_inspect_timeout);
  const auto response = co_await docker_.call(std::move(list).as_own_look());
  // While the daemon is away its bridges stay, and so do the containers.
  if (!response || !response->ok()) co_return;
  auto networks = read_own_networks(response->body);
  if (!networks || (read_ && *networks == own_)) co_return;
  read_ = true;
  own_ = std::move(*networks);
  if (own_changed_) own_changed_();
}

const OwnNetwork* NetworkLinker::own(const std::string& name) const {
  const auto found = std::ranges::find_if(
      own_, [&name](const OwnNetwork& network) { return network.name == name; });
  return found == own_.end() ? nullptr : &*found;
}

bool NetworkLinker::is_linked(const OwnNetwork& network) const {
  const auto connected = connected_.find(network.vni);
  return connected != connected_.end() && connected->second == wanted_for(network);
}

asio::awaitable<const OwnNetwork*> NetworkLinker::wait_for(std::string name) {
  if (port_ == nullptr) co_return nullptr;
  if (own(name) == nullptr && failure_.empty()) co_await read_networks();
  if (own(name) == nullptr) co_return nullptr;
  const TimePoint deadline = herd_.clock.now() + longest_link_wait;
  for (;;) {
    const OwnNetwork* network = own(name);
    const bool waits = network != nullptr && !is_linked(*network) && failure_.empty();
    if (!waits || herd_.clock.now() >= deadline) co_return network;
    wake();
    co_await herd_.clock.sleep_for(link_poll_interval);
  }
}

/// For a while after its start the agent may not know hosts whose agents are away.
net::Unnamed NetworkLinker::unnamed() const {
  const bool is_new = herd_.clock.now() - herd_.started < LinkedHosts::kept_for;
  return is_new ? net::Unnamed::kept : net::Unnamed::removed;
}

asio::awaitable<Result<void>> NetworkLinker::bring_in_line() {
  for (const NodeId& gone : hosts_.update(herd_.nodes, herd_.self(), herd_.clock.now())) {
    directory_.remove_node(gone);
    if (hosts_gone_) hosts_gone_();
  }
  // One refusal does not keep the other networks from being connected. And a network that is
  // created while the host withdraws its address stays host-local for good.
  Result<void> outcome = co_await remove_unused();
  Result<void> done = outcome;
  if (outcome || outcome.error().code == errc::declined) done = co_await open_way();
  if (!done) {
    tell("", "");
    co_return done;
  }
  if (own_.empty()) co_return outcome;
  done = co_await lead_to_hosts();
  if (done) done = co_await close_agents_ports();
  if (!done) co_return done;
  for (const OwnNetwork& network : std::vector<OwnNetwork>(own_)) {
    if (is_linked(network) && !all_again_ && !to_learn_again_.contains(network.vni)) continue;
    done = co_await connect(network);
    if (!done) outcome = done;
    if (!done && done.error().code != errc::declined) break;
  }
  co_return outcome;
}

/// Disconnects networks that were removed: dockerd removes only the bridge.
asio::awaitable<Result<void>> NetworkLinker::remove_unused() {
  const auto answer = co_await port_->ask(net::NetRequest(net::ListConnected()));
  if (!answer) co_return answer.error();
  std::set<std::string> used;
  for (const OwnNetwork& network : own_) used.insert(std::to_string(network.vni));
  for (const std::string& vni : answer->words) {
    if (!read_ || used.contains(vni)) continue;
    const std::uint32_t number = number_of<std::uint32_t>(vni).value_or(0);
    const auto removed = co_await port_->ask(net::NetRequest(net::Disconnect{number}));
    if (!removed) co_return removed.error();
    connected_.erase(number);
  }
  co_return Result<void>();
}

/// Tells the herd how this host is reached. With a herd's key that is by a tunnel, which is opened
/// when there is something to connect.
asio::awaitable<Result<void>> NetworkLinker::open_way() {
  const NodeSettings& settings = herd_.settings;
  std::string key = herd_.own_status().link_key;
  if (settings.encrypts_links && !settings.is_meshed && !own_.empty() &&
      (key.empty() || all_again_)) {
    const auto answer =
        co_await port_->ask(net::NetRequest(net::OpenTunnel{settings.network_port}));
    if (!answer) co_return answer.error();
    if (answer->words.size() != 1) co_return Error(errc::declined, "dockherd-net gave no key");
    key = answer->words.front();
  }
  co_await set_tunnel_mtu(!key.empty() || settings.is_meshed);
  tell(settings.advertised_address.empty() ? settings.link_address : settings.advertised_address,
       key);
  co_return Result<void>();
}

asio::awaitable<void> NetworkLinker::set_tunnel_mtu(bool is_open) {
  if (all_again_) link_mtu_ = mtu_at(herd_.settings.link_address);
  // Clouds have jumbo frames inside, but not on the way to other hosts' public addresses.
  if (herd_.settings.is_meshed || is_public_address(herd_.settings.advertised_address))
    link_mtu_ = std::min(link_mtu_, dockers_mtu);
  const auto mtu = static_cast<std::uint32_t>(tunnel_mtu_on(link_mtu_, own_));
  if (is_open ? mtu == tunnel_mtu_ && !all_again_ : !all_again_ || link_mtu_ <= dockers_mtu)
    co_return;
  // A dockherd-net of an older version refuses this, and keeps the MTU for links of 1500.
  const auto answer = co_await port_->ask(net::NetRequest(net::SetTunnelMtu{mtu}));
  if (!answer) link_mtu_ = std::min(link_mtu_, dockers_mtu);
  if (is_open) tunnel_mtu_ = mtu;
}

void NetworkLinker::tell(const std::string& address, const std::string& key) {
  NodeStatus& status = herd_.own_status();
  NodeStatus now = status;
  now.link_address = address;
  now.is_linking = false;
  now.link_key = key;
  now.network_mtu = network_mtu_on(link_mtu_, herd_.settings.encrypts_links);
  if (const auto routes = read_text_file("/proc/self/net/route", limits::json_bytes)) {
    now.subnets = read_routes(*routes);
  }
  if (now == status) return;
  status = std::move(now);
  herd_.bus.notify_all(std::string(topic_status), encode_status(status));
}

net::NetRequest NetworkLinker::hosts_request() const {
  const std::uint16_t port = herd_.settings.network_port;
  if (!herd_.settings.encrypts_links) {
    net::TakeOnlyFrom only{port, {}, unnamed()};
    for (const auto& [id, host] : hosts_.all()) only.hosts.push_back(host.address);
    return only;
  }
  net::SetTunnelHosts tunnel{port, {}, unnamed()};
  for (const auto& [id, host] : hosts_.all()) {
    if (!host.key.empty()) tunnel.hosts.push_back({host.key, host.address});
  }
  return tunnel;
}

asio::awaitable<Result<void>> NetworkLinker::lead_to_hosts() {
  if (herd_.settings.is_meshed) co_return Result<void>();  // MeshLinker opens the tunnel.
  net::NetRequest request = hosts_request();
  std::string text = net::encode_request(request);
  if (text == told_hosts_ && !all_again_) co_return Result<void>();
  const auto answer = co_await port_->ask(std::move(request));
  if (!answer) co_return answer.error();
  told_hosts_ = std::move(text);
  co_return Result<void>();
}

/// Keeps operators' containers away from agents and daemons. Other containers reach them, as on any
/// host.
asio::awaitable<Result<void>> NetworkLinker::close_agents_ports() {
  net::CloseToBridges request;
  for (const OwnNetwork& network : own_) {
    if (!herd_.is_admins(network.owner)) request.bridges.push_back(network.bridge());
  }
  std::set<std::uint16_t> ports(std::begin(usual_ports), std::end(usual_ports));
  const auto add_port_of = [&ports](std::string_view address) {
    const auto parsed = parse_host_port(address, docker_port);
    if (parsed) ports.insert(parsed->port);
  };
  add_port_of(herd_.endpoint);
  for (const auto& [id, status] : herd_.nodes.nodes()) {
    add_port_of(status.address);
    add_port_of(status.called_at());
  }
  if (!request.bridges.empty()) request.ports.assign(ports.begin(), ports.end());
  for (const auto& [id, host] : hosts_.all()) {
    if (!request.bridges.empty()) request.hosts.push_back(host.address);
  }
  for (const auto& [id, status] : herd_.nodes.nodes()) {
    // In a tunnel the agents have other addresses.
    const auto outside = net::plain_address(status.host_address);
    if (!request.bridges.empty() && outside && outside->is_v4() && !outside->is_loopback() &&
        !std::ranges::contains(request.hosts, *outside))
      request.hosts.push_back(*outside);
  }
  std::string text = net::encode_request(net::NetRequest(request));
  if (text == told_closed_ && !all_again_) co_return Result<void>();
  const auto answer = co_await port_->ask(net::NetRequest(std::move(request)));
  if (!answer) co_return answer.error();
  told_closed_ = std::move(text);
  co_return Result<void>();
}

net::ConnectBridge NetworkLinker::wanted_for(const OwnNetwork& network) const {
  const NodeSettings& settings = herd_.settings;
  net::ConnectBridge wanted;
  wanted.bridge = network.bridge();
  wanted.vni = network.vni;
  wanted.port = settings.network_port;
  wanted.unnamed = unnamed();
  const auto inside = [&](const net::IpAddress& address, const std::string& key) {
    return settings.encrypts_links && !settings.is_meshed ? net::address_in_tunnel(key)
                                                          : std::optional(address);
  };
  boost::system::error_code wrong;
  const net::IpAddress own = boost::asio::ip::make_address(
      settings.is_meshed ? settings.advertised_address : settings.link_address, wrong);
  wanted.self = inside(own, herd_.own_status().link_key).value_or(own);
  if (settings.encrypts_links) ++wanted.port;  // The tunnel itself has the first one.
  for (const NodeId& node : directory_.hosts_of(network.vni)) {
    const auto host = hosts_.all().find(node);
    if (host == hosts_.all().end()) continue;
    const auto address = inside(host->second.address, host->second.key);
    if (address && *address != wanted.self) wanted.others.push_back(*address);
  }
  // A host is there twice while its agent restarts.
  std::ranges::sort(wanted.others);
  wanted.others.erase(std::unique(wanted.others.begin(), wanted.others.end()), wanted.others.end());
  for (const LinkedHost& host : hosts_.gone()) {
    const auto address = inside(host.address, host.key);
    const bool is_back = address && std::ranges::contains(wanted.others, *address);
    if (address && !is_back && *address != wanted.self) wanted.gone.push_back(*address);
  }
  return wanted;
}

asio::awaitable<Result<void>> NetworkLinker::connect(OwnNetwork network) {
  net::ConnectBridge wanted = wanted_for(network);
  net::ConnectBridge asked = wanted;
  if (to_learn_again_.erase(network.vni) > 0)
    asked.gone.insert(asked.gone.end(), asked.others.begin(), asked.others.end());
  const auto answer = co_await port_->ask(net::NetRequest(std::move(asked)));
  if (!answer) co_return answer.error();
  connected_.insert_or_assign(network.vni, std::move(wanted));
  co_return Result<void>();
}

}  // namespace dockherd::agent
