#include "agent/node.hpp"

#include <utility>

#include "agent/node_assembly.hpp"
#include "base/counted.hpp"
#include "base/version.hpp"

namespace dockherd::agent {

namespace {

/// How often a stop checks whether all work is done.
constexpr std::chrono::milliseconds drain_look{20};

/// A stopping node stays for at least this long, to decline requests that peers sent before they
/// heard of the stop. If these were lost with the connection, nobody would know whether they were
/// carried out.
constexpr std::chrono::milliseconds on_its_way{100};

/// A load balancer gets this long to see the health URL fail before a shutdown goes on.
constexpr std::chrono::seconds health_check_time{5};

}  // namespace

Node::Node(NodePorts ports, NodeSettings settings)
    : parts_(std::make_unique<NodeAssembly>(std::move(ports), std::move(settings))) {}

Node::~Node() = default;

void Node::start() {
  Herd& herd = parts_->herd;
  herd.started = herd.clock.now();
  NodeStatus status;
  status.hostname = herd.settings.hostname;
  status.address = herd.settings.http_address;
  status.agents_address = herd.settings.agents_address;
  status.host_address = herd.settings.host_address;
  status.public_addresses = herd.settings.public_addresses;
  if (parts_->ports.relay != nullptr) status.availability = Availability::undecided;
  status.version = version();
  status.insecure = herd.settings.insecure;
  status.is_after_0_1 = true;
  status.knows_exposure = true;
  status.runs_services = true;
  status.knows_route_auth = true;
  status.applies_releases = true;
  status.has_database = parts_->local.has_database();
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
  parts_->networks.start();
  parts_->addresses.start();
  parts_->ingress.start();
  parts_->primaries.start();
  parts_->copies.start();
  parts_->restorer.start();
  parts_->mover.start();
  parts_->host_switch.start();
  parts_->loop.start();
}

void Node::begin_stop() {
  Herd& herd = parts_->herd;
  if (std::exchange(herd.stopping, true)) return;
  stop_begun_ = herd.clock.now();
  herd.own_status().schedulable = false;
  herd.bus.notify_all(std::string(topic_status), encode_status(herd.own_status()));
}

asio::awaitable<void> Node::stop(TimePoint drain_deadline) {
  begin_stop();
  Herd& herd = parts_->herd;
  const TimePoint all_told = stop_begun_ + on_its_way;
  const auto busy = [&] {
    return actions_running_ > 0 || herd.bus.serving() > 0 || herd.clock.now() < all_told;
  };
  while (busy() && herd.clock.now() < drain_deadline) {
    co_await herd.clock.sleep_for(drain_look);
  }
  co_await herd.bus.stop();
  co_await herd.tasks.close();
  co_await parts_->api_tasks.close();
}

asio::awaitable<http_api::ActionReply> Node::execute_action(std::string request,
                                                            http_api::Caller caller) {
  const Counted running(actions_running_);
  co_return co_await parts_->actions.execute(std::move(request), std::move(caller.principal),
                                             std::move(caller.idempotency_key));
}

asio::awaitable<void> Node::turn_visitors_away() {
  parts_->availability.note_shutdown();
  Herd& herd = parts_->herd;
  const TimePoint noticed = herd.clock.now() + health_check_time;
  co_await parts_->ingress.flush(noticed);
  co_await parts_->address_hook.wait_until_withdrawn();
  if (!parts_->ingress.plan().web.empty() && herd.nodes.nodes().size() > 1)
    co_await herd.clock.sleep_until(noticed);
}

asio::awaitable<void> Node::drain(TimePoint deadline) {
  return parts_->moves.drain_before_stop(deadline);
}

asio::awaitable<void> Node::send_last_rounds(TimePoint deadline) {
  return parts_->replicator.send_last_rounds(deadline);
}

bool Node::has_standbys() const {
  return std::ranges::any_of(parts_->volumes.all(), [this](const auto& each) {
    return each.second->primary == parts_->herd.settings.hostname && !each.second->standbys.empty();
  });
}

void Node::note_change(const http_api::Caller& caller, const http_api::AuditEntry& entry) {
  parts_->timeline.note_change(caller, entry);
}

std::string Node::greeting() const {
  const Herd& herd = parts_->herd;
  const bool tls = herd.settings.tls;
  const bool asks = herd.users != nullptr && herd.users->in_use();
  const std::string origin = (tls ? "https://" : "http://") + herd.settings.http_address;
  return "dockherd " + version() + " on " + herd.settings.hostname + ", a herd of " +
         std::to_string(herd.nodes.nodes().size()) +
         ".\n"
         "POST a JSON action to /, for example:\n"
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
         "All actions with requests and answers: docs/reference/rest.md; Docker's API: "
         "docs/reference/docker-api.md; "
         "the "
         "bus: docs/reference/bus.md; man dockherd.\n";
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

bool Node::is_schedulable() const {
  return parts_->herd.own_status().schedulable;
}

void Node::stay_cordoned() {
  parts_->herd.own_status().schedulable = false;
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
  for (const auto& [id, faults] : herd.faults)
    figures.data_warnings += faults.count(fault_kinds::data.name);
  figures.volumes = parts_->volume_list.own_figures();
  if (const std::optional<DiskSpace> disk = parts_->machine.space())
    figures.disk = {disk->bytes, disk->free_bytes, disk->free_inodes};
  for (const LedgerEntry& entry : parts_->problems.ledger().entries) {
    const Problem& problem = entry.problem;
    if (entry.is_open())
      figures.problems.push_back(
          {problem.kind, problem.subject, json(problem.severity), problem.owner,
           problem_kind_named(problem.kind).scope == ProblemKind::Scope::herd});
  }
  return figures;
}

asio::awaitable<herd_api::IngressFigures> Node::ingress_figures() {
  RouteCounts counts = co_await parts_->ingress.count_requests();
  const CertificateBook& book = parts_->certificates;
  herd_api::IngressFigures figures;
  std::map<std::string, std::int64_t> files;
  for (const auto& [route, view] : parts_->ingress.routes()) {
    const auto ready = std::ranges::count(view.containers, "ready", &RouteView::Container::state);
    const RouteCount& count = counts[route];
    figures.routes.push_back({route.substr(0, route.size() - 1), view.owner,
                              static_cast<std::size_t>(ready), view.containers.size(),
                              count.by_status, count.open, count.response_ms});
    if (const FileCertificate* const file = book.files().find(model::host_of_route(route)))
      files[model::host_of_route(route)] = file->facts.not_after;
  }
  for (const auto& [name, expires] : files) figures.certificates.push_back({name, "file", expires});
  for (const auto& [name, challenge] : book.plan().wanted) {
    const Certificate& certificate = book.find(name);
    figures.certificates.push_back(
        {name, "acme", certificate.not_after, !certificate.error.empty()});
  }
  co_return figures;
}

std::string Node::certificate_for(const std::string& name) const {
  return parts_->certificates.pem_for(name);
}

engine_api::DockerService& Node::docker_api() {
  return parts_->docker_api;
}

engine_api::HerdPort& Node::docker_herd() {
  return parts_->docker_herd;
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

Store& Node::store() {
  return parts_->store;
}

engine_api::SwarmPort& Node::swarm() {
  return parts_->swarm;
}

const bus::EventBus& Node::event_bus() const {
  return parts_->herd.bus;
}

void Node::transfer_to_admins(const std::string& user) {
  const json fields{{"changes", {{"transfer/" + user, true}}}};
  if (const auto done = parts_->herd_settings.serve("change-settings", fields, {}); !done)
    parts_->herd.log->error("a former admin's objects have no owner user={} error={}", user,
                            done.error().message);
}

}  // namespace dockherd::agent
