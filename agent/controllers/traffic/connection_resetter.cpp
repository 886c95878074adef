#include "agent/controllers/traffic/connection_resetter.hpp"

#include "agent/network/port_probe.hpp"
#include "base/text.hpp"
#include "base/with_deadline.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds reset_poll_interval{250}, host_probe_timeout{500};
constexpr std::chrono::seconds reset_retry_delay{1};
/// By then a host that is back has announced the containers that have kept running.
constexpr std::chrono::seconds endpoints_known_after{5};
constexpr std::chrono::seconds agent_restart_time{10};
constexpr std::chrono::minutes tcp_gives_up_after{16};
constexpr int max_missed_probes = 4;
/// Nothing listens there, so the kernel of a living host refuses a connection.
constexpr std::uint16_t discard_port = 9;

asio::awaitable<bool> kernel_answers_at(const NodePorts& ports, std::string address) {
  if (ports.relay == nullptr) {
    const PortState state =
        co_await probe_port(ports.clock, address, discard_port, host_probe_timeout);
    co_return state == PortState::refused;
  }
  IngressTarget target{"", std::move(address), discard_port, ""};
  auto probing = ports.relay->is_refused_by(ports.clock, std::move(target));
  const auto is_refused = co_await with_deadline(ports.clock, std::move(probing),
                                                 ports.clock.now() + host_probe_timeout);
  co_return is_refused.value_or(false);
}

}  // namespace

ConnectionResetter::ConnectionResetter(Herd& herd, const NodePorts& ports,
                                       const NetworkService& networks,
                                       const IngressService& ingress, RoutingBarrier& barrier,
                                       const ServiceBook& services, const TaskTable& tasks,
                                       ControlLoop& loop)
    : herd_(herd),
      ports_(ports),
      networks_(networks),
      ingress_(ingress),
      barrier_(barrier),
      services_(services),
      tasks_(tasks),
      loop_(loop) {
  if (ports.links == nullptr) return;
  ControlLoop::Controller& controller = loop.add("connections", [this] { return reconcile(); });
  herd.events.node_changed.connect(
      [this, &controller](std::string_view change, const NodeId& agent, const NodeStatus& status) {
        if (change == "join") return;
        note_loss(agent, status, change == "leave");
        controller.wake();
      });
  herd.events.containers_replaced.connect(
      [this](const std::set<std::string>& containers) { failed_over_ = containers; });
}

std::string ConnectionResetter::failure() const {
  return herd_.clock.now() - refused_at_ < tcp_gives_up_after ? refusal_ : "";
}

/// An agent that says goodbye counts too, as its host may fail before it is back.
void ConnectionResetter::note_loss(const NodeId& agent, const NodeStatus& status,
                                   bool said_goodbye) {
  const auto& served = ingress_.table().hosts();
  RemoteEnds ends = remote_ends_of(networks_.directory().snapshot(agent).endpoints,
                                   served.contains(agent) ? served.at(agent) : ServingHost(),
                                   ports_.relay == nullptr ? 0 : ports_.relay->own_port());
  if (ends.empty() || status.link_address.empty()) return;
  lost_[status.hostname] =
      std::make_shared<LostHost>(LostHost{agent, status.hostname, status.link_address,
                                          herd_.clock.now(), std::move(ends), said_goodbye});
}

std::optional<Duration> ConnectionResetter::reconcile() {
  const TimePoint now = herd_.clock.now();
  std::erase_if(lost_, [now](const auto& each) {
    return each.second->ends.empty() || now - each.second->since > NodeTable::lost_for;
  });
  for (const auto& [name, host] : lost_) {
    const std::string key = "connections/" + name;
    const std::vector<NodeId> agents = herd_.nodes.named(name);
    if (!loop_.is_free(key)) continue;
    if (agents.empty()) {
      host->back_since.reset();
      if (auto replaced = replaced_on(*host); !replaced.empty())
        loop_.begin(key, reset_replaced(host, std::move(replaced)), reset_retry_delay);
    } else if (const NodeStatus& status = *herd_.nodes.find(agents.front());
               status.daemon_up && !status.link_address.empty()) {
      const TimePoint back_since = *(host->back_since = host->back_since.value_or(now));
      if (host->said_goodbye && back_since - host->since < agent_restart_time) {
        host->ends.clear();
      } else if (now - back_since >= endpoints_known_after) {
        loop_.begin(key, check_after_return(host, agents.front()), reset_retry_delay);
      }
    }
  }
  return lost_.empty() ? std::nullopt : std::optional<Duration>(reset_poll_interval);
}

std::set<std::string> ConnectionResetter::replaced_on(const LostHost& host) const {
  std::set<std::string> replaced = failed_over_;
  for (const auto& [name, entry] : services_.all()) {
    if (!entry.service->used.contains(host.name)) continue;
    for (const ServiceTask* task :
         replaced_tasks(*entry.service, host.name, std::bind_front(&TaskTable::seen, &tasks_))) {
      if (const TaskReport* const report = tasks_.last_of(*task))
        replaced.insert(report->container);
    }
  }
  // A plain container has been replaced when another one has its name.
  for (const LostNode& lost : herd_.nodes.lost(herd_.clock.now(), NodeTable::Forgotten::included)) {
    if (lost.hostname != host.name || !lost.containers) continue;
    const auto is_given = [&lost](const std::string& name) {
      return lost.given_names.contains(name);
    };
    for (const auto& [id, ends] : host.ends) {
      if (lost.forgotten ||
          std::ranges::any_of(lost.containers->names_of(host.agent, id), is_given))
        replaced.insert(id);
    }
  }
  std::erase_if(replaced, [&host](const std::string& id) { return !host.ends.contains(id); });
  return replaced;
}

bool ConnectionResetter::is_in_use(const net::RemoteEnd& end) const {
  const std::string address = end.address.to_string();
  for (const OwnNetwork& network : networks_.own()) {
    for (const auto& held : networks_.directory().addresses_in(network.vni, address)) {
      if (!held.is_away && !held.is_forwarded && held.address == address) return true;
    }
  }
  return false;
}

/// If only the agent is gone, its containers still serve their clients. After a failover they must
/// not, as those writes would be lost.
asio::awaitable<Result<void>> ConnectionResetter::reset_replaced(std::shared_ptr<LostHost> host,
                                                                 std::set<std::string> containers) {
  const bool is_alive = co_await kernel_answers_at(ports_, host->address);
  if (is_alive) host->tolerated_misses = max_missed_probes;
  if (is_alive || host->tolerated_misses-- > 0)
    std::erase_if(containers, [this](const std::string& id) { return !failed_over_.contains(id); });
  if (containers.empty()) co_return Error(errc::declined, "the host is alive");
  co_await barrier_.wait_for_this_host();  // Clients reconnect at once.
  RemoteEnds rest = host->ends;
  std::vector<net::RemoteEnd> dead, reused;  // A successor may have the same fixed address.
  for (const net::RemoteEnd& end : take_ends(rest, containers))
    (is_in_use(end) ? reused : dead).push_back(end);
  auto done = co_await send(host, std::move(dead), false);
  if (done) done = co_await send(host, std::move(reused), true);
  if (done) host->ends = std::move(rest);
  co_return done;
}

/// The host may have rebooted. Where an address is in use again, its kernel knows which connections
/// are left. For other addresses nobody would answer.
asio::awaitable<Result<void>> ConnectionResetter::check_after_return(std::shared_ptr<LostHost> host,
                                                                     NodeId agent) {
  std::vector<net::RemoteEnd> doubtful, dead;
  for (const auto& [id, ends] : host->ends) {
    for (const net::RemoteEnd& end : ends) {
      (end.port != 0 || is_in_use(end) ? doubtful : dead).push_back(end);
    }
  }
  // A busy host may be slow to announce a container that still runs.
  std::vector<net::RemoteEnd> unanswered;
  for (const net::RemoteEnd& end : dead) {
    const bool is_alive = co_await kernel_answers_at(ports_, end.address.to_string());
    (is_alive ? doubtful : unanswered).push_back(end);
  }
  if (herd_.nodes.find(agent) == nullptr) co_return Result<void>();
  auto done = co_await send(host, std::move(doubtful), true);
  if (done) done = co_await send(host, std::move(unanswered), false);
  if (done) host->ends.clear();
  co_return done;
}

/// Fails if dockherd-net does not answer. Its refusal is reported, and not tried again.
asio::awaitable<Result<void>> ConnectionResetter::send(std::shared_ptr<LostHost> host,
                                                       std::vector<net::RemoteEnd> ends,
                                                       bool only_probes) {
  while (!ends.empty()) {
    const auto first =
        ends.end() - std::min<std::ptrdiff_t>(std::ssize(ends), net::most_linked_hosts);
    net::NetRequest request = net::ResetConnections{only_probes, {first, ends.end()}};
    ends.erase(first, ends.end());
    const auto answer = co_await ports_.links->ask(std::move(request));
    if (!answer && answer.error().code != errc::declined) co_return answer.error();
    if (!answer) {
      if (!only_probes) {
        refusal_ = answer.error().message;
        refused_at_ = herd_.clock.now();
      }
      herd_.log->warn("connections with a lost host cannot be reset host={} error={}",
                      loggable(host->name), loggable(answer.error().message, 256));
    } else if (const std::string count = join(answer->words); !only_probes && count != "0") {
      herd_.log->info("connections with a lost host were reset host={} count={}",
                      loggable(host->name), count);
    }
  }
  co_return Result<void>();
}

}  // namespace dockherd::agent
