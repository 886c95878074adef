#include "agent/network/network_service.hpp"

#include <algorithm>

#include "agent/network/link_mtu.hpp"
#include "agent/state/docker_watcher.hpp"
#include "base/json_path.hpp"
#include "engine_api/networks/asked.hpp"
#include "engine_api/networks/served_names.hpp"

namespace dockherd::agent {

namespace {

/// For this long no second request is sent: the answer to the first may be on its way.
constexpr std::chrono::seconds ask_networks_again_after{2};

/// The networks that a create's body names, the one that the container is created on first.
std::vector<std::string> networks_in(const json& body) {
  std::vector<std::string> names;
  const json* host_config = find_member(body, "HostConfig");
  if (host_config != nullptr) names.push_back(find_text(*host_config, "NetworkMode"));
  for (const auto& [name, endpoint] : endpoints_in_create(body).items()) names.push_back(name);
  return names;
}

}  // namespace

NetworkService::NetworkService(Herd& herd, docker_client::Docker& docker, LinkPort* port,
                               NamesPort* names)
    : herd_(herd),
      port_(port),
      linker_(herd, docker, directory_, port),
      outside_(herd.clock),
      endpoints_(herd, docker, outside_,
                 [this](const std::string& container, std::vector<Endpoint> endpoints) {
                   take_endpoints(container, std::move(endpoints));
                 }),
      names_(names),
      feed_(herd, directory_, linker_, endpoints_),
      firewall_(herd),
      probe_(herd, linker_, directory_) {
  linker_.on_own_networks([this] { own_changed(); });
  linker_.on_hosts_gone([this] { feed_.wake(); });
  HerdEvents& events = herd.events;
  events.container_listed.connect(std::bind_front(&EndpointWatcher::listed, &endpoints_));
  events.container_removed.connect(std::bind_front(&EndpointWatcher::removed, &endpoints_));
  events.containers_replaced.connect([this](const std::set<std::string>& containers) {
    directory_.set_replaced(containers);
    feed_.wake();
  });
  events.silent_hosts_changed.connect([this] { feed_.wake(); });
  events.networks_changed.connect([this] { linker_.wake(); });
  events.daemon_returned.connect([this] { linker_.daemon_came_back(); });
  events.peer_link_changed.connect([this] { linker_.wake(); });
  events.peer_needs_state.connect(std::bind_front(&NetworkService::tell_everything, this));
  events.checksums_due.connect(std::bind_front(&NetworkService::tell_sum, this));
  events.peer_departed.connect([this](const DepartedPeer& peer) { on_away(peer.id); });
  events.on_notice(topic_networks, std::bind_front(&NetworkService::take, this));
}

void NetworkService::start() {
  if (port_ == nullptr) return;
  endpoints_.start();
  linker_.start();
  probe_.start();
  if (names_ == nullptr) names_ = &own_names_.emplace(herd_.tasks, herd_.clock, herd_.log, *port_);
  feed_.start(*names_);
  firewall_.start(*port_);
}

/// Changes what this host has in the directory, and tells the others.
void NetworkService::tell(NetworksNotice change) {
  if (change.changes_nothing()) return;
  directory_.apply(herd_.self(), change);
  for (const Endpoint& endpoint : change.endpoints) linker_.note_endpoint(herd_.self(), endpoint);
  change.sum = directory_.sum(herd_.self());
  herd_.bus.notify_all(std::string(topic_networks), encode_networks(change));
}

void NetworkService::own_changed() {
  const std::vector<LinkedNetwork> before = directory_.snapshot(herd_.self()).networks;
  NetworksNotice change;
  for (const OwnNetwork& network : linker_.own()) {
    const LinkedNetwork own{network.vni, network.name, network.gateway};
    if (!std::ranges::contains(before, own)) change.networks.push_back(own);
  }
  for (const LinkedNetwork& known : before) {
    const OwnNetwork* own = linker_.own(known.name);
    if (own == nullptr || own->vni != known.vni) change.gone.push_back(known.vni);
  }
  tell(std::move(change));
  endpoints_.set_networks(linker_.own());
  feed_.wake();
}

void NetworkService::take_endpoints(const std::string& container, std::vector<Endpoint> endpoints) {
  NetworksNotice change;
  std::set<std::uint32_t> joined;
  for (const Endpoint& endpoint : endpoints) joined.insert(endpoint.vni);
  for (const std::uint32_t vni : told_[container]) {
    if (!joined.contains(vni)) change.left.emplace_back(container, vni);
  }
  change.endpoints = std::move(endpoints);
  if (joined.empty()) {
    told_.erase(container);
  } else {
    told_[container] = std::move(joined);
  }
  tell(std::move(change));
  feed_.wake();
  if (!is_redirecting_ && wanted_redirects() != redirected_) {
    is_redirecting_ = true;
    herd_.tasks.spawn("redirected names", redirect_names());
  }
}

net::RedirectNames NetworkService::wanted_redirects() const {
  net::RedirectNames wanted;
  for (const auto& [id, asker] : endpoints_.askers()) {
    const auto server = net::plain_address(asker.redirected_server),
               gateway = net::plain_address(asker.gateway);
    for (const std::string& text : asker.addresses) {
      const auto address = net::plain_address(text);
      if (address && server && gateway && wanted.questions.size() < net::most_linked_hosts)
        wanted.questions.push_back({*address, *server, *gateway});
    }
  }
  return wanted;
}

/// After a failure the next change of an endpoint tries again.
asio::awaitable<void> NetworkService::redirect_names() {
  for (net::RedirectNames wanted; (wanted = wanted_redirects()) != redirected_;) {
    const auto done = co_await port_->ask(net::NetRequest(wanted));
    if (!done) {
      if (!wanted.questions.empty())
        herd_.log->warn(
            "containers that joined a network later cannot resolve containers on other hosts "
            "error={}",
            loggable(done.error().message, 256));
      break;
    }
    redirected_ = wanted;
  }
  is_redirecting_ = false;
}

void NetworkService::tell_everything(const NodeId& to) {
  if (port_ == nullptr) return;
  herd_.bus.notify(to, std::string(topic_networks),
                   encode_networks(directory_.snapshot(herd_.self())));
}

void NetworkService::tell_sum(const NodeId& to) {
  if (port_ == nullptr) return;
  NetworksNotice notice;
  notice.sum = directory_.sum(herd_.self());
  herd_.bus.notify(to, std::string(topic_networks), encode_networks(notice));
}

Result<void> NetworkService::take(const NodeId& from, const std::string& notice) {
  if (herd_.nodes.find(from) == nullptr || from == herd_.self()) {
    return Error(errc::bad_request, "networks of a node that is not a peer");
  }
  const auto change = decode_networks(notice);
  if (!change) return change.error();
  directory_.apply(from, *change);
  feed_.wake();
  for (const Endpoint& endpoint : change->endpoints) linker_.note_endpoint(from, endpoint);
  if (change->all || !change->networks.empty() || !change->gone.empty()) linker_.wake();
  if (change->sum == directory_.sum(from)) return {};
  TimePoint& asked = asked_[from];
  const TimePoint now = herd_.clock.now();
  if (asked != TimePoint() && now - asked < ask_networks_again_after) return {};
  asked = now;
  herd_.bus.notify(from, std::string(topic_resend), "{}");
  return {};
}

void NetworkService::on_away(const NodeId& node) {
  asked_.erase(node);
  directory_.set_away(node);
  feed_.wake();
  linker_.wake();
}

bool NetworkService::is_linked(const std::string& name) const {
  const OwnNetwork* network = linker_.own(name);
  return network != nullptr && linker_.is_linked(*network);
}

std::vector<std::string> NetworkService::oversized() const {
  std::vector<std::string> names;
  for (const OwnNetwork& network : linker_.own()) {
    if (herd_.settings.encrypts_links && network.mtu == 0 &&
        herd_.own_status().network_mtu < dockers_mtu)
      names.push_back(network.name);
  }
  return names;
}

std::uint32_t NetworkService::vni_of(const std::string& name) const {
  const OwnNetwork* network = linker_.own(name);
  return network == nullptr ? 0 : network->vni;
}

asio::awaitable<void> NetworkService::prepare(json& body) {
  engine_api::restore_asked(body);
  if (port_ == nullptr) co_return;
  engine_api::NameServers servers;
  for (std::string& name : networks_in(body)) {
    const bool is_plain = name.empty() || name == "default" || name == "bridge" || name == "host" ||
                          name == "none" || name.starts_with("container:");
    if (is_plain) continue;
    const OwnNetwork* network = co_await linker_.wait_for(name);
    if (network == nullptr) continue;
    const OwnNetwork own = *network;
    const bool is_served = co_await feed_.serves(own);
    if (!is_served) continue;
    if (servers.own.empty()) servers.own = own.gateway;
    servers.networks.insert(std::move(name));
  }
  if (servers.own.empty()) co_return;
  servers.outside = outside_.servers().reachable;
  servers.defaults = outside_.servers().defaults;
  engine_api::use_name_servers(body, servers);
}

}  // namespace dockherd::agent
