#include "agent/ingress/ingress_service.hpp"

#include <algorithm>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/udp.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "agent/ingress/local_targets.hpp"
#include "agent/ingress/route_limit.hpp"
#include "agent/ingress/route_ports.hpp"
#include "agent/ingress/route_rights.hpp"
#include "base/fnv1a.hpp"
#include "base/hex.hpp"
#include "base/host_names.hpp"
#include "base/json_path.hpp"
#include "base/with_deadline.hpp"
#include "docker_client/docker_codec.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/networks/asked.hpp"
#include "engine_api/networks/published_ports.hpp"
#include "trust/base64.hpp"
#include "trust/token.hpp"

namespace dockherd::agent {

namespace {

/// Ports that the herd chooses. Above them the kernel takes those of outgoing connections.
constexpr std::uint16_t first_chosen = 20'000;
constexpr std::uint16_t last_chosen = 32'767;

/// A program of this host may have taken a port, or given one back.
constexpr std::chrono::seconds compared_again{1};
constexpr std::chrono::seconds planned_again{5};
constexpr std::chrono::seconds tried_again{5};
constexpr std::chrono::seconds proxy_restart_time{15}, max_announcement_delay{5};
constexpr std::chrono::milliseconds looked_again{50};
/// A client does not wait longer for the ingress than this.
constexpr std::chrono::seconds longest_ingress_wait{1};
constexpr std::chrono::milliseconds port_look{2};

template <typename Protocol>
bool can_bind(const asio::any_io_executor& executor, std::uint16_t port) {
  boost::system::error_code failure;
  typename Protocol::socket socket(executor);
  socket.open(Protocol::v4(), failure);
  if (!failure) socket.set_option(asio::socket_base::reuse_address(true), failure);
  if (!failure) socket.bind(typename Protocol::endpoint(Protocol::v4(), port), failure);
  return !failure;
}

/// A herd without a key has no secrets: whoever reaches its hosts may do anything.
std::vector<std::string> passes_for(const trust::HerdKeys& keys, const std::string& route) {
  std::vector<std::string> passes;
  for (const trust::HerdKey& key : keys) {
    const trust::Secret secret = key.derive("route", route);
    passes.push_back(hex_of(std::string(secret.begin(), secret.begin() + 16)));
  }
  if (passes.empty()) passes.emplace_back("checked");
  return passes;
}

ServedNotice notice_without(const std::set<std::string>& containers, ServedNotice notice) {
  std::erase_if(notice.containers, [&](const auto& each) { return containers.contains(each.id); });
  return notice;
}

}  // namespace

IngressService::IngressService(Herd& herd, docker_client::Docker& docker,
                               const NetworkService& networks, IngressRelay* relay,
                               const trust::HerdKeys& keys)
    : herd_(herd),
      docker_(docker),
      networks_(networks),
      relay_(relay),
      keys_(keys),
      wake_(herd.tasks.executor(), 1) {
  // Each host starts its search at a different port.
  const std::uint64_t place = mixed(fnv1a(fnv1a_start, herd.settings.hostname));
  next_port_ = static_cast<std::uint16_t>(first_chosen + place % (last_chosen - first_chosen));
  herd.events.container_listed.connect(std::bind_front(&IngressService::listed, this));
  herd.events.container_removed.connect(std::bind_front(&IngressService::removed, this));
  herd.events.peer_needs_state.connect(std::bind_front(&IngressService::tell_everything, this));
  herd.events.checksums_due.connect(std::bind_front(&IngressService::tell_everything, this));
  herd.events.peer_departed.connect([this](const DepartedPeer&) { wake(); });
  herd.events.silent_hosts_changed.connect([this] { wake(); });
  herd.events.containers_replaced.connect([this](const std::set<std::string>& containers) {
    replaced_ = containers;
    wake();
  });
  herd.events.on_notice(topic_served, std::bind_front(&IngressService::take, this));
}

void IngressService::start() {
  if (relay_ == nullptr) return;
  herd_.tasks.spawn("entry", run());
  herd_.tasks.spawn("ports of routes", watch_route_ports(herd_, *this, *relay_));
}

/// Without dockherd-net nothing redirects a port's traffic to the ingress.
bool IngressService::has_way() const {
  const NodeStatus* own = herd_.nodes.find(herd_.self());
  return relay_ != nullptr && own != nullptr && !own->link_address.empty();
}

bool IngressService::is_open() const {
  return has_way() && failure().empty();
}

std::string IngressService::failure() const {
  if (!has_way()) return "";
  return relay_->is_there() ? failure_ : "haproxy is not installed";
}

void IngressService::wake() {
  ++changes_;
  wake_.try_send(boost::system::error_code());
}

asio::awaitable<void> IngressService::wait_for_wake() {
  co_await wake_.async_receive(asio::use_awaitable);
}

void IngressService::make_plan() {
  planned_ = herd_.clock.now();
  is_plan_served_ = false;
  table_.update(herd_.nodes, planned_);
  table_.set_silent(herd_.silent_hosts);
  table_.drop(replaced_);
  const auto is_linked = [this](const std::string& name) { return networks_.is_connected(name); };
  plan_ = plan_ingress(table_, herd_.self(), is_linked, relay_->own_port(), &routes_);
  if (const auto own = table_.hosts().find(herd_.self()); own != table_.hosts().end()) {
    for (const auto& [id, container] : own->second.containers)
      herd_.warn_of(id, container.owner, fault_kinds::unserved_route,
                    why_not_served(routes_, container));
    add_local_targets(own->second, networks_.own(), networks_.directory(), plan_);
  }
  // All users' workspaces share one wildcard certificate.
  std::erase_if(plan_.uncertified, [this](const std::string& route) {
    return wildcard_of(model::host_of_route(route)) == "*." + herd_.settings.workspace_domain;
  });
  for (const auto& [route, options] : plan_.options) {
    if (options.limits_clients()) plan_.passes[route] = passes_for(keys_, route);
  }
  plan_.challenges = challenges_;
  if (const Availability own = herd_.own_status().availability; own != Availability::undecided)
    plan_.is_available = own == Availability::available;
  plan_.thumbprint = thumbprint_;
  plan_.trusted_proxies = herd_.settings.trusted_proxies;
  plan_.has_access_log = herd_.settings.has_access_log;
  if (relay_->outlives_agent()) relay_->remember(table_.memory(herd_.self()));
  completing.emit(plan_);
  planned.emit();
}

void IngressService::set_challenges(std::set<std::string> names, std::string thumbprint) {
  if (names == challenges_ && thumbprint == thumbprint_) return;
  challenges_ = std::move(names);
  thumbprint_ = std::move(thumbprint);
  wake();
}

bool IngressService::is_ready_for_challenge(const std::string& name) const {
  return !is_open() || served_challenges_.contains(name);
}

std::optional<std::string> IngressService::maintenance_page(const std::string& route) const {
  if (!is_plan_served_) return std::nullopt;
  if (const auto page = plan_.maintenance.find(route); page != plan_.maintenance.end())
    return trust::hash_of(trust::from_base64(page->second).value_or(""));
  if (plan_.may_lack_records) return std::nullopt;  // The relay still has the pages from before.
  return "";
}

void IngressService::add_certificate(const std::string& name, const std::string& pem) {
  if (relay_ == nullptr) return;
  relay_->add_certificate(name, pem);
  wake();
}

asio::awaitable<RouteCounts> IngressService::count_requests() {
  if (!has_way() || plan_.web.empty()) co_return RouteCounts();
  co_return co_await relay_->count_requests();
}

/// The previous agent's plan is still being served. This agent's plan must not drop containers that
/// it has merely not heard of yet.
asio::awaitable<void> IngressService::take_over() {
  const std::string memory = co_await relay_->recall();
  has_taken_over_ = !memory.empty();
  table_.recall(memory, herd_.clock.now());
  while (!herd_.daemon_asked() || !networks_.has_tried_to_link())
    co_await herd_.clock.sleep_for(looked_again);
}

asio::awaitable<void> IngressService::run() {
  bool has_served = relay_->outlives_agent();
  if (has_served) co_await take_over();
  for (;;) {
    if (herd_.clock.now() - planned_ >= planned_again)
      for (const auto& [id, container] : std::map(owned_)) listed(container);
    const std::uint64_t changes = changes_;
    // Checked periodically, because this part is not told when networks are connected.
    if (served_ != changes || herd_.clock.now() - planned_ >= planned_again) make_plan();
    Duration pause = compared_again;
    has_served = has_served || !plan_.empty();
    if (has_way() && has_served) {
      const auto served = co_await relay_->serve(plan_);
      const std::string failure = served ? "" : served.error().message;
      if (failure != failure_ && !served) {
        herd_.log->warn("other hosts' published ports do not answer here error={}",
                        loggable(failure, 512));
      }
      failure_ = failure;
      if (served) served_challenges_ = plan_.challenges;
      if (served) last_success_ = herd_.clock.now();
      if (herd_.clock.now() - last_success_ >= proxy_restart_time) pause = tried_again;
      // A container that has just ended may still have had its port.
      if (served && served_ != changes) pause = looked_again;
    }
    served_ = changes;
    is_plan_served_ = failure_.empty();
    co_await with_deadline(herd_.clock, wait_for_wake(), herd_.clock.now() + pause);
  }
}

void IngressService::tell(ServedNotice change) {
  if (!table_.apply(herd_.self(), change)) return;
  announce(std::move(change));
  wake();
}

void IngressService::announce(ServedNotice change) {
  change = notice_without(unannounced_, std::move(change));
  if (!change.containers.empty() || !change.gone.empty())
    herd_.bus.notify_all(std::string(topic_served), encode_served(change));
}

/// Until this host has the rules for a new container's ports, clients that other hosts pass on
/// would seem to come from its subnet. Routes cannot wait, as they never fall back on the container
/// that is being replaced. Nor can the containers that a starting agent finds.
bool IngressService::needs_rules_first(const model::ServedContainer& container) const {
  return !container.ports.empty() && container.web.empty() && is_open() &&
         herd_.own_status().availability != Availability::undecided &&
         table_.find(herd_.self(), container.id) == nullptr;
}

asio::awaitable<void> IngressService::announce_after_rules(std::string container) {
  co_await flush(herd_.clock.now() + max_announcement_delay);
  unannounced_.erase(container);
  ServedNotice change;
  if (const model::ServedContainer* const served = table_.find(herd_.self(), container))
    change.containers.push_back(*served);
  announce(std::move(change));
}

/// A container may have been created at its daemon, or before its owner's rights were changed.
void IngressService::keep_allowed_routes(const docker_client::ContainerSummary& container,
                                         std::optional<model::ServedContainer>& served) {
  const auto label = container.labels.find(std::string(trust::owner_label));
  const std::string owner = label == container.labels.end() ? "" : label->second;
  const auto checked = check_routes(herd_, owner, json{{"Labels", container.labels}});
  if (!owner.empty()) owned_.insert_or_assign(container.id, container);
  herd_.warn_of(container.id, owner, fault_kinds::routes,
                checked ? "" : "not all of its routes are served: " + checked.error().message);
  if (!served) return;
  std::erase_if(served->web,
                [&](const std::string& route) { return !may_have_route(herd_, owner, route); });
  served->has_allowed_names = !herd_.is_admins(owner) && has_domains(herd_, owner);
}

void IngressService::listed(const docker_client::ContainerSummary& container) {
  if (relay_ == nullptr) return;
  const auto asked = container.labels.find(std::string(asked_label));
  if (asked != container.labels.end()) {
    auto chosen = engine_api::chosen_ports(asked->second);
    if (!chosen.empty()) chosen_.insert_or_assign(container.id, std::move(chosen));
  }
  auto served = model::read_served(container);
  if (container.labels.contains(std::string(model::web_label)))
    keep_allowed_routes(container, served);
  const bool is_held_back = served && needs_rules_first(*served);
  if (is_held_back) unannounced_.insert(container.id);
  ServedNotice change;
  if (served) {
    if (herd_.is_admins(served->owner)) served->owner.clear();
    std::erase_if(withdrawn_, [](const auto& each) { return each.second.expired(); });
    if (withdrawn_.contains(container.id)) served->is_ready = false;
    // Older daemons show a gateway for internal networks, too.
    std::stable_partition(served->addresses.begin(), served->addresses.end(),
                          [this](const model::NetworkAddress& each) {
                            const OwnNetwork* const network = networks_.own(each.network);
                            return network == nullptr || !network->is_internal;
                          });
    if (herd_.settings.has_private_ports)
      served->exposure = std::max(served->exposure, model::Exposure::private_ports);
    change.containers.push_back(std::move(*served));
  } else {
    change.gone.push_back(container.id);
    herd_.warn_of(container.id, "", fault_kinds::unserved_route, "");
  }
  tell(std::move(change));
  if (is_held_back) herd_.tasks.spawn("new ports", announce_after_rules(container.id));
}

void IngressService::removed(const std::string& container) {
  if (relay_ == nullptr) return;
  chosen_.erase(container);
  owned_.erase(container);
  ServedNotice change;
  change.gone.push_back(container);
  tell(std::move(change));
}

void IngressService::tell_everything(const NodeId& to) {
  if (relay_ == nullptr) return;
  herd_.bus.notify(to, std::string(topic_served),
                   encode_served(notice_without(unannounced_, table_.snapshot(herd_.self()))));
}

Result<void> IngressService::take(const NodeId& from, const std::string& notice) {
  if (herd_.nodes.find(from) == nullptr || from == herd_.self()) {
    return Error(errc::bad_request, "served containers of a node that is not a peer");
  }
  const auto change = decode_served(notice);
  if (!change) return change.error();
  if (table_.apply(from, *change)) wake();
  return {};
}

bool IngressService::is_free(std::uint16_t port, bool is_udp) const {
  const bool is_chosen = std::ranges::any_of(
      chosen_, [port](const auto& entry) { return std::ranges::contains(entry.second, port); });
  if (is_chosen || table_.has_port(port, is_udp)) return false;
  const auto& executor = herd_.tasks.executor();
  return is_udp ? can_bind<asio::ip::udp>(executor, port) : can_bind<asio::ip::tcp>(executor, port);
}

std::optional<std::uint16_t> IngressService::choose_port(bool is_udp) {
  for (int tried = first_chosen; tried <= last_chosen; ++tried) {
    const std::uint16_t port = next_port_;
    next_port_ = port == last_chosen ? first_chosen : static_cast<std::uint16_t>(port + 1);
    if (is_free(port, is_udp)) return port;
  }
  return std::nullopt;
}

bool IngressService::will_serve(const json& body) {
  return !text_at(body, {"Labels", model::web_label}).empty() ||
         !member_at(body, {"HostConfig", "PortBindings"}).empty();
}

asio::awaitable<void> IngressService::wait_for(std::string container) {
  if (!is_open() || !expected_.contains(container)) co_return;
  const TimePoint deadline = herd_.clock.now() + longest_ingress_wait;
  std::optional<std::uint64_t> change;  // With which it was heard of.
  while (herd_.clock.now() < deadline && (!change || served_ < *change)) {
    if (!change && table_.has(container)) change = changes_;
    if (!change || served_ < *change) co_await herd_.clock.sleep_for(port_look);
  }
}

asio::awaitable<bool> IngressService::flush(TimePoint deadline) {
  const std::uint64_t changes = changes_;
  while (has_ingress() && (served_ < changes || !failure_.empty())) {
    const TimePoint now = herd_.clock.now();
    if (now >= deadline || (!failure_.empty() && now - last_success_ >= proxy_restart_time))
      co_return false;
    co_await herd_.clock.sleep_for(port_look);
  }
  co_return true;
}

std::shared_ptr<void> IngressService::withdraw(const std::string& container) {
  std::shared_ptr<void> token = std::make_shared<bool>();
  withdrawn_[container] = token;
  if (const model::ServedContainer* const served = table_.find(herd_.self(), container)) {
    ServedNotice change;
    change.containers.emplace_back(*served).is_ready = false;
    tell(std::move(change));
  }
  return token;
}

asio::awaitable<void> IngressService::prepare(json& body) {
  if (!is_open()) co_return;
  if (engine_api::leaves_ports_open(body)) {
    const std::string image = find_text(body, "Image");
    auto request = docker_client::inspect_image_request(
        image, herd_.clock.now() + limits::docker_inspect_timeout);
    const auto response = co_await docker_.call(std::move(request));
    const json exposed = member_at(docker_client::json_in(response), {"Config", "ExposedPorts"});
    engine_api::choose_ports(body, exposed, [this](bool is_udp) { return choose_port(is_udp); });
  }
  const std::string proxy = text_at(body, {"Labels", proxy_label});
  if (!proxy_version(proxy).empty()) engine_api::serve_ports(body);
}

}  // namespace dockherd::agent
