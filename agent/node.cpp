#include "agent/node.hpp"

#include <utility>

#include "agent/api/action_service.hpp"
#include "agent/api/bus_handlers.hpp"
#include "agent/api/docker_herd.hpp"
#include "agent/api/workload_service.hpp"
#include "agent/claims/create_keys.hpp"
#include "agent/claims/name_claims.hpp"
#include "agent/controllers/health/care_service.hpp"
#include "agent/controllers/reschedule/rescheduler.hpp"
#include "agent/controllers/reschedule/specification_backups.hpp"
#include "agent/controllers/reschedule/superseded_watcher.hpp"
#include "agent/ingress/ingress_service.hpp"
#include "agent/network/network_service.hpp"
#include "agent/runtime/action_executor.hpp"
#include "agent/runtime/host_chooser.hpp"
#include "agent/runtime/replace/image_memory.hpp"
#include "agent/state/collision_watcher.hpp"
#include "agent/state/docker_watcher.hpp"
#include "agent/state/herd.hpp"
#include "agent/state/peer_watcher.hpp"
#include "agent/state/reservations.hpp"
#include "base/counted.hpp"
#include "base/version.hpp"
#include "docker_client/api_version.hpp"

namespace dockherd::agent {

namespace {

/// How often a stop checks whether all work is done.
constexpr std::chrono::milliseconds drain_look{20};

/// A stopping node stays for at least this long, to decline requests that peers sent before they
/// heard of the stop. If these were lost with the connection, nobody would know whether they were
/// carried out.
constexpr std::chrono::milliseconds on_its_way{100};

bus::BusSettings bus_settings(const NodeSettings& settings) {
  bus::BusSettings bus;
  bus.id = settings.id;
  bus.name = settings.hostname;
  bus.herd = settings.herd;
  bus.headers[std::string(bus::header_version)] = version();
  bus.headers[std::string(bus::header_http)] = settings.http_address;
  if (!settings.agents_address.empty()) {
    bus.headers[std::string(bus::header_agents)] = settings.agents_address;
  }
  bus.headers[std::string(bus::header_hostname)] = settings.hostname;
  bus.liveness = settings.liveness;
  return bus;
}

}  // namespace

/// In the order of construction; each part knows those above it only.
struct Node::Parts {
  Parts(NodePorts ports, NodeSettings settings)
      : herd(ports, settings, bus_settings(settings)),
        collisions(herd),
        herd_settings(herd, ports.settings),
        reservations(herd, ports.docker),
        claims(herd),
        quotas(herd, reservations),
        docker_watcher(herd, ports.docker, reservations),
        keys(herd, ports.docker),
        peer_watcher(herd, docker_watcher, claims, quotas, keys),
        networks(herd, ports.docker, ports.names),
        entry(herd, ports.docker, networks),
        addresses(herd, ports.docker, claims, networks),
        executor(herd, ports.docker, docker_watcher, reservations, networks, entry, addresses),
        docker_herd(herd, docker_watcher, reservations, executor, claims, quotas, keys, networks,
                    entry, addresses),
        hosts(herd, docker_herd),
        cluster(herd, executor, claims, quotas, keys, hosts),
        handlers(herd, cluster, executor, peer_watcher, claims, quotas, keys),
        specifications(herd, ports.docker),
        rescheduler(herd, claims, specifications, hosts),
        superseded(herd, ports.docker, docker_watcher),
        images(herd, ports.docker),
        docker(ports.docker),
        wards(herd) {
    docker_watcher.on_listed([this](const ContainerSummary& summary) {
      specifications.listed(summary);
      superseded.listed(summary);
      images.listed(summary);
      networks.listed(summary);
      entry.listed(summary);
      wards.listed(summary);
      if (work) work->listed(summary);
    });
    docker_watcher.on_networks([this] { networks.networks_changed(); },
                               [this] { networks.daemon_came_back(); });
    docker_watcher.on_updated([this](const std::string& id) { specifications.changed(id); });
    docker_watcher.on_removed([this](const std::string& id) {
      specifications.removed(id);
      superseded.removed(id);
      images.removed(id);
      networks.removed(id);
      entry.removed(id);
      wards.removed(id);
      if (work) work->removed(id);
    });
    docker_watcher.on_container_event([this](const docker_client::DockerEvent& event) {
      if (event.action == "kill") wards.signalled(event.id);
      if (work) work->note(event);
    });
    peer_watcher.reschedule_with({specifications, rescheduler, superseded});
    peer_watcher.tell_of_networks(networks, entry);
    peer_watcher.exchange_settings_by(herd_settings);
  }

  asio::awaitable<Result<json>> serve_work(WorkVerb verb, trust::Principal caller) {
    if (verb.action.ends_with("-settings"))
      co_return herd_settings.serve(verb.action, verb.fields, caller);
    co_return co_await work->serve(std::move(verb), std::move(caller));
  }

  Herd herd;
  CollisionWatcher collisions;
  SettingsExchange herd_settings;
  Reservations reservations;
  NameClaims claims;
  QuotaJudge quotas;
  DockerWatcher docker_watcher;
  CreateKeys keys;
  PeerWatcher peer_watcher;
  NetworkService networks;
  EntryService entry;
  AddressGuard addresses;
  VerbExecutor executor;
  DockerHerd docker_herd;
  HostChooser hosts;
  ClusterService cluster;
  BusHandlers handlers;
  SpecificationKeeper specifications;
  Rescheduler rescheduler;
  SupersededWatcher superseded;
  ImageMemory images;
  docker_client::Docker& docker;
  Wards wards;
  std::optional<MoveParts> moving;
  std::optional<CareService> care;
  std::optional<WorkService> work;
  std::size_t verbs_running = 0;
  TimePoint stop_begun{};
};

Node::Node(NodePorts ports, NodeSettings settings)
    : parts_(std::make_unique<Parts>(std::move(ports), std::move(settings))) {}

Node::~Node() = default;

void Node::start() {
  Herd& herd = parts_->herd;
  herd.started = herd.clock.now();
  NodeStatus status;
  status.hostname = herd.settings.hostname;
  status.address = herd.settings.http_address;
  status.agents_address = herd.settings.agents_address;
  status.host_address = herd.settings.host_address;
  status.version = version();
  status.insecure = herd.settings.insecure;
  status.is_after_0_1 = true;
  status.knows_exposure = true;
  status.is_linking = parts_->networks.will_link();
  herd.nodes.put(herd.self(), std::move(status));

  herd.bus.serve(
      [this](bus::IncomingRequest request) { return parts_->handlers.handle(std::move(request)); });
  herd.bus.listen(parts_->peer_watcher);
  herd.bus.join(herd.settings.cluster_address);
  herd.bus.join(herd.settings.cluster_address + "." + herd.settings.hostname);
  herd.bus.start();
  parts_->reservations.start();
  parts_->docker_watcher.start();
  parts_->peer_watcher.start();
  parts_->specifications.start();
  parts_->rescheduler.start();
  parts_->networks.start();
  parts_->addresses.start();
  parts_->entry.start();
}

void Node::begin_stop() {
  Herd& herd = parts_->herd;
  if (std::exchange(herd.stopping, true)) return;
  parts_->stop_begun = herd.clock.now();
  herd.own_status().in_pool = false;
  herd.bus.notify_all(std::string(topic_status), encode_status(herd.own_status()));
}

asio::awaitable<void> Node::stop(TimePoint drain_deadline) {
  begin_stop();
  Herd& herd = parts_->herd;
  const TimePoint all_told = parts_->stop_begun + on_its_way;
  const auto busy = [&] {
    return parts_->verbs_running > 0 || herd.bus.serving() > 0 || herd.clock.now() < all_told;
  };
  while (busy() && herd.clock.now() < drain_deadline) {
    co_await herd.clock.sleep_until(herd.clock.now() + drain_look);
  }
  co_await herd.bus.stop();
  co_await herd.tasks.close();
}

asio::awaitable<http_api::VerbReply> Node::execute_verb(std::string request,
                                                        http_api::Caller caller) {
  const Counted running(parts_->verbs_running);
  co_return co_await parts_->cluster.execute(std::move(request), std::move(caller.principal),
                                             std::move(caller.idempotency_key));
}

void Node::find_hosts_with(engine_api::HostFinder& finder) {
  parts_->hosts.ask_hosts_with(finder);
}

void Node::copy_images_by(engine_api::ApiContext& context) {
  parts_->executor.images().ask_hosts_by(context);
  parts_->executor.puller().copy_by(context);
}

void Node::move_by(MovePort& port, LinkPort* links) {
  Parts& own = *parts_;
  own.moving.emplace(
      MoveParts{own.herd, own.docker_herd, own.docker, own.executor, own.hosts, own.quotas, port});
  Mover& mover = own.cluster.moves().start(*own.moving);
  own.care.emplace(*own.moving, own.wards, mover, own.reservations.shares(), links);
}

void Node::work_by(WorkPort& port) {
  Parts& own = *parts_;
  const auto execute = [&own](std::string verb, trust::Principal caller) {
    return own.cluster.execute(std::move(verb), std::move(caller));
  };
  own.work.emplace(*own.moving, own.reservations, own.networks, port, execute);
  own.cluster.serve_work_by(std::bind_front(&Parts::serve_work, &own));
}

asio::awaitable<void> Node::drain(TimePoint deadline) {
  return parts_->cluster.moves().drain_before_stop(deadline);
}

void Node::link_networks_by(LinkPort& port) {
  parts_->networks.link_by(port);
}

void Node::serve_ports_by(EntryRelay& relay) {
  parts_->entry.serve_by(relay);
}

void Node::inspect_with(engine_api::OwnerInspection& inspection) {
  parts_->cluster.inspect_with(inspection);
}

std::string Node::greeting() const {
  const Herd& herd = parts_->herd;
  const bool tls = herd.settings.tls;
  const bool asks = herd.users != nullptr && herd.users->in_use();
  const std::string origin = (tls ? "https://" : "http://") + herd.settings.http_address;
  return "dockherd " + version() + " on " + herd.settings.hostname + ", a herd of " +
         std::to_string(herd.nodes.nodes().size()) +
         ".\n"
         "POST a JSON verb to /, for example:\n"
         "  curl -X POST --data '{\"action\":\"list-nodes\"}' " +
         (asks ? "-H 'Authorization: Bearer TOKEN' " : "") + (tls ? "https://" : "") +
         herd.settings.http_address +
         "\n"
         "In a browser: " +
         origin +
         "/ui/\n"
         "Docker's own command drives the herd, too:\n"
         "  DOCKER_HOST=tcp://" +
         herd.settings.http_address + (tls ? " docker --tlsverify ps\n" : " docker ps\n") +
         "All verbs with requests and answers: docs/rest.md; Docker's API: docs/docker-api.md; the "
         "bus: docs/bus.md; man dockherd.\n";
}

ServiceState Node::service_state() const {
  const Herd& herd = parts_->herd;
  const NodeStatus& own = *herd.nodes.find(herd.self());
  ServiceState state;
  state.daemon_listed = own.daemon_up;
  state.daemon_error = own.daemon_error;
  state.hosts = herd.nodes.nodes().size();
  state.lost_hosts = herd.nodes.missing(herd.listed_hosts, herd.clock.now()).size();
  state.containers = herd.directory.count(herd.self());
  return state;
}

bool Node::is_in_pool() const {
  return parts_->herd.own_status().in_pool;
}

void Node::stay_out_of_pool() {
  parts_->herd.own_status().in_pool = false;
}

herd_api::NodeFigures Node::figures() const {
  const Herd& herd = parts_->herd;
  herd_api::NodeFigures figures;
  figures.uptime = herd.clock.now() - herd.started;
  for (const auto& [id, status] : herd.nodes.nodes()) {
    figures.containers[status.hostname] += herd.directory.count(id);
  }
  figures.lost_hosts = herd.nodes.missing(herd.listed_hosts, herd.clock.now()).size();
  figures.tasks = herd.tasks.size();
  figures.requests_served = herd.bus.serving();
  figures.requests_awaited = herd.bus.awaiting();
  const bus::BusCounters& bus = herd.bus.counters();
  figures.bus_messages_sent = bus.messages_sent;
  figures.bus_messages_received = bus.messages_received;
  figures.bus_bytes_sent = bus.bytes_sent;
  figures.bus_bytes_received = bus.bytes_received;
  figures.bus_malformed = bus.malformed;
  figures.peers_joined = bus.peers_joined;
  figures.peers_lost = bus.peers_lost;
  figures.created = herd.counters.created;
  figures.create_failed = herd.counters.failed;
  figures.create_unknown = herd.counters.unknown;
  figures.rescheduled = herd.counters.rescheduled;
  for (const auto& [id, warnings] : herd.warnings)
    figures.data_warnings += warnings.by_kind.count("data");
  return figures;
}

engine_api::HerdPort& Node::docker_herd() {
  return parts_->docker_herd;
}

void Node::on_node_gone(std::function<void(const std::string& address)> gone) {
  parts_->peer_watcher.on_gone(std::move(gone));
}

std::string Node::target_for(const std::string& address, const std::string& target) const {
  bool is_old = false, serves_less = false;
  docker_client::ApiVersion lowest = docker_client::newest_known_api_version();
  for (const auto& [id, status] : parts_->herd.nodes.nodes()) {
    is_old = is_old || (!status.is_after_0_1 && status.called_at() == address);
    serves_less =
        serves_less || (status.newest_api_version.empty() && status.called_at() == address);
    const auto spoken = docker_client::ApiVersion::parse(status.docker_api_version);
    if (spoken) lowest = std::min(lowest, *spoken);
  }
  if (!is_old && !serves_less) return target;
  // Agents of 0.2 refuse what is newer than their own calls.
  return docker_client::target_within({docker_client::oldest_api_version(),
                                       is_old ? lowest : docker_client::newest_known_api_version()},
                                      target);
}

std::map<std::string, NodeId> Node::containers() const {
  return parts_->herd.directory.owners();
}

std::map<std::string, std::set<std::string>> Node::name_collisions() const {
  std::map<std::string, std::set<std::string>> collisions;
  for (const auto& [name, containers] : parts_->herd.name_collisions.standing()) {
    for (const ContainerLocation& each : containers.candidates) collisions[name].insert(each.id);
  }
  return collisions;
}

CardWriter& Node::card_writer() {
  return parts_->work->card_writer();
}

const bus::EventBus& Node::event_bus() const {
  return parts_->herd.bus;
}

}  // namespace dockherd::agent
