#include "agent/agent.hpp"

#include <sys/resource.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <csignal>
#include <cstdlib>
#include <exception>
#include <memory>

#include "agent/api/gatekeeper.hpp"
#include "agent/api/move_service.hpp"
#include "agent/controllers/health/cpu_controller.hpp"
#include "agent/controllers/traffic/address_hook.hpp"
#include "agent/history/history_database.hpp"
#include "agent/host_programs.hpp"
#include "agent/http_servers.hpp"
#include "agent/network_plan.hpp"
#include "agent/node.hpp"
#include "agent/problems/linux_machine.hpp"
#include "agent/reloaders.hpp"
#include "agent/service_notifier.hpp"
#include "agent/store/sqlite_database.hpp"
#include "base/inherited_sockets.hpp"
#include "base/limits.hpp"
#include "base/log_output.hpp"
#include "base/task_group.hpp"
#include "base/version.hpp"
#include "bus/beacon_discovery.hpp"
#include "bus/gossip_discovery.hpp"
#include "bus/zmq_transport.hpp"
#include "docker_client/engine_client.hpp"
#include "engine_api/docker_service.hpp"
#include "herd_api/herd_service.hpp"

namespace dockherd::agent {

namespace {

constexpr std::uint16_t first_free_port = 1'024;
constexpr std::chrono::seconds outdated_look{1}, last_rounds_timeout{20};

docker_client::EngineSettings engine_settings(const config::AgentConfig& config) {
  docker_client::EngineSettings engine;
  engine.address = config.docker;
  engine.tls = config.docker_by_tls();
  if (!engine.tls) return engine;
  engine.tls_files = {config.docker_tls->authority, config.docker_tls->certificate,
                      config.docker_tls->key};
  return engine;
}

/// Everything of a running agent, in the order in which it is built; stopped in reverse.
class Agent {
 public:
  Agent(const config::AgentConfig& config, AgentProcess& process)
      : config_(config), process_(process), log_(get_logger("agent")) {}

  Result<void> build();
  AgentEnd run();

 private:
  Result<void> open_database();
  Result<void> build_users();
  Result<void> reload_users();
  void build_herd_api();
  Result<void> build_discoveries(const bus::NetworkInterface& interface);
  NodeSettings node_settings() const;
  std::string why_outdated() const;
  asio::awaitable<void> end_when_outdated();
  asio::awaitable<void> run_until_signalled();
  asio::awaitable<void> reload_when_told();
  asio::awaitable<void> write_held_lines();
  asio::awaitable<void> follow_certificate();
  asio::awaitable<void> stop();

  const config::AgentConfig& config_;
  AgentProcess& process_;
  Logger log_;
  asio::io_context io_{1};
  SystemClock clock_;
  NodeId id_;
  std::shared_ptr<const bus::BusKeys> bus_keys_;  // Null without a herd key.
  std::uint64_t seed_ = 0;
  Reloaders reloaders_{log_};
  ServiceNotifier notifier_{io_.get_executor(), clock_, ServiceSupervisor::from_environment(),
                            log_};
  asio::signal_set hangups_{io_, SIGHUP};
  asio::signal_set endings_{io_};
  AgentEnd end_ = AgentEnd::stopped;
  bool is_ending_ = false;
  bus::NetworkInterface outside_;
  std::optional<config::SettingsStore> herd_settings_ = config_.herd_settings;
  TaskGroup tasks_{io_.get_executor(), log_};
  TaskGroup host_tasks_{io_.get_executor(), log_};  // Of programs_ and herd_api_.
  TaskGroup log_tasks_{io_.get_executor(), log_};
  std::unique_ptr<docker_client::EngineClient> docker_;
  std::unique_ptr<SqliteDatabase> database_;  // May be null.
  std::unique_ptr<HistoryDatabase> history_;  // Null without `database_`.
  LinuxMachine machine_;
  trust::UserBook users_;
  std::unique_ptr<Gatekeeper> gatekeeper_;
  std::unique_ptr<bus::ZmqTransport> transport_;
  std::vector<std::unique_ptr<bus::Discovery>> discoveries_;
  std::unique_ptr<HostPrograms> programs_;  // Null on loopback.
  std::unique_ptr<Node> node_;
  std::unique_ptr<herd_api::HerdService> herd_api_;  // Gets each request before Docker's API.
  http_api::RequestMeter requests_;
  std::unique_ptr<HttpServers> servers_;
};

Result<void> Agent::open_database() {
  if (!herd_settings_) return {};
  HerdIdentity herd{config_.herd, {}};
  for (const trust::HerdKey& key : config_.keys) herd.key_ids.insert(key.id());
  const StateDirectory directory(herd_settings_->directory());
  auto database = SqliteDatabase::open(io_.get_executor(), directory, herd, log_);
  if (!database) return database.error();
  database_ = std::move(*database);
  if (database_)
    history_ = std::make_unique<HistoryDatabase>(
        io_.get_executor(), std::filesystem::path(herd_settings_->directory()) / "history.db",
        log_);
  return {};
}

/// The objects of an admin who was taken out of the file stay with the other admins.
Result<void> Agent::reload_users() {
  const trust::Users before = users_.users();
  if (auto reloaded = users_.reload(); !reloaded) return reloaded;
  for (const auto& [name, user] : before) {
    if (user.role != trust::Role::admin || users_.is_admins(name)) continue;
    if (users_.has_role(name, trust::Role::operator_)) {
      log_->warn("an admin is an operator now, and keeps all of their objects user={}", name);
    } else if (node_) {
      node_->transfer_to_admins(name);
    }
  }
  return {};
}

Result<void> Agent::build_users() {
  if (config_.users_file) {
    auto users = trust::UserBook::open(*config_.users_file);
    if (!users) return users.error();
    users_ = std::move(*users);
    reloaders_.add("the users file", [this] { return reload_users(); });
  }
  const bool asks_certificates = config_.tls && !config_.tls->authority.empty();
  gatekeeper_ = std::make_unique<Gatekeeper>(users_, asks_certificates);
  if (!herd_settings_) return {};
  const auto follow_settings = [this] {
    users_.change_by([this](trust::Users users) {
      return herd_settings_->settings().applied_to(std::move(users));
    });
    users_.set_transferred(herd_settings_->settings().transferred());
    if (programs_ && programs_->mesh())
      programs_->mesh()->set_hosts(tunnel_hosts(config_, &*herd_settings_));
  };
  follow_settings();
  herd_settings_->on_change(follow_settings);
  return herd_settings_->note_keys();
}

Result<void> Agent::build() {
  auto random = make_random_generator();
  if (!config_.keys.empty()) bus_keys_ = std::make_shared<const bus::BusKeys>(config_.keys);
  id_ = bus_keys_ ? bus_keys_->node() : NodeId::random(random);
  seed_ = random();

  docker_ =
      std::make_unique<docker_client::EngineClient>(io_.get_executor(), engine_settings(config_));

  // First, because build_users() uses up the user's consent to a new key.
  if (auto opened = open_database(); !opened) return opened;
  if (auto built = build_users(); !built) return built;
  config::SettingsStore* const store = herd_settings_ ? &*herd_settings_ : nullptr;

  const auto outside = outside_interface(config_);
  if (!outside) return outside.error();
  outside_ = *outside;
  if (!outside_.address.is_loopback() || config_.tunnel) {
    programs_ =
        std::make_unique<HostPrograms>(host_tasks_, clock_, config_, tunnel_hosts(config_, store));
    if (auto opened = programs_->open_tunnel(); !opened) return opened;
  }
  const auto interface = bus_interface(config_);
  if (!interface) return interface.error();
  auto mailbox = mailbox_settings(config_, *interface);
  mailbox.keys = bus_keys_;
  auto transport = bus::ZmqTransport::open(io_.get_executor(), id_, mailbox, get_logger("bus"));
  if (!transport) return transport.error();
  transport_ = std::move(*transport);
  if (auto built = build_discoveries(*interface); !built) return built.error();
  servers_ = std::make_unique<HttpServers>(io_.get_executor(), clock_, config_);
  if (auto opened = servers_->open(*interface, reloaders_); !opened) return opened.error();

  NodePorts ports{io_.get_executor(), clock_, *transport_, {}, *docker_, &users_};
  for (const auto& discovery : discoveries_) ports.discoveries.push_back(discovery.get());
  if (programs_) {
    ports.names = programs_->names();
    ports.links = &programs_->links();
    ports.relay = programs_->relay();
  }
  auto tls = upstream_tls(config_);
  if (!tls) return tls.error();
  ports.upstream_tls = *std::move(tls);
  ports.settings = store;
  ports.database = database_.get();
  ports.history = history_.get();
  ports.machine = &machine_;
  ports.keys = config_.keys;
  node_ = std::make_unique<Node>(std::move(ports), node_settings());
  build_herd_api();
  return servers_->start(
      http_api::Handlers{*node_, *herd_api_, node_->docker_api().context().upstreams,
                         gatekeeper_.get(), get_logger("audit"), &requests_,
                         std::bind_front(&Node::note_change, node_.get())},
      process_.socket, process_.manager_socket);
}

void Agent::build_herd_api() {
  engine_api::DockerService& docker_api = node_->docker_api();
  docker_api.start();
  herd_api::HerdApiContext context{node_->docker_herd(),
                                   docker_api,
                                   *docker_,
                                   clock_,
                                   host_tasks_,
                                   *node_,
                                   requests_,
                                   docker_api.context(),
                                   docker_api.event_streams()};
  if (bus_keys_) context.key_id = bus_keys_->id();
  herd_api_ = std::make_unique<herd_api::HerdService>(std::move(context));
}

Result<void> Agent::build_discoveries(const bus::NetworkInterface& interface) {
  if (config_.beacon) {
    auto beacon = beacon_settings(config_, interface);
    if (!beacon) return beacon.error();
    beacon->keys = bus_keys_;
    if (config_.tunnel) beacon->hosts = [this] { return programs_->mesh()->addresses(); };
    if (!config_.tunnel && !config_.gossip && !beacon->interface.can_broadcast)
      log_->warn(
          "no other host can be found, because {} cannot broadcast: name seeds or a tunnel in the "
          "cluster file",
          beacon->interface.name);
    discoveries_.push_back(std::make_unique<bus::BeaconDiscovery>(
        io_.get_executor(), std::move(*beacon), get_logger("bus")));
  }
  if (config_.gossip) {
    auto gossip = gossip_settings(config_);
    if (!gossip) return gossip.error();
    gossip->keys = bus_keys_;
    discoveries_.push_back(std::make_unique<bus::GossipDiscovery>(
        io_.get_executor(), std::move(*gossip), get_logger("bus")));
  }
  return {};
}

NodeSettings Agent::node_settings() const {
  NodeSettings settings;
  static_cast<config::NodeOptions&>(settings) = config_.node_options();
  settings.id = id_;
  settings.daemon_address = config_.docker;
  settings.http_address = advertised_http(config_, outside_);
  settings.agents_address = servers_->agents_address();
  settings.host_address = host_address(config_, outside_);
  // An advertised address that this host has itself is the one that its packets must come from.
  const bool is_own = bus::choose_interface(settings.host_address).has_value();
  settings.link_address = is_own ? settings.host_address : outside_.address.to_string();
  settings.is_meshed = config_.tunnel.has_value();
  settings.hosts_in_file = tunnel_hosts(config_, nullptr);
  settings.advertised_address =
      config_.tunnel ? config::tunnel_address_of(config_.hostname) : config_.bus.advertise;
  for (const std::string& address : {transport_->endpoint(), settings.agents_address,
                                     config_.gossip ? config_.gossip->bind.text() : ""}) {
    const auto called = parse_host_port(address, 0);
    if (called && called->port >= first_free_port && called->port <= net::last_link_port &&
        !config_.tunnel)
      settings.agent_ports.push_back(called->port);
  }
  settings.encrypts_links = bus_keys_ != nullptr;
  settings.tls = config_.tls.has_value();
  settings.insecure = config_.lets_everybody_in();
  settings.random_seed = seed_;
  if (!config_.docker.starts_with("unix:")) return settings;
  settings.cores = read_cores("/sys/devices/system/cpu");
  settings.manager_socket = unix_socket_path(process_.manager_socket);
  if (config_.socket.empty()) settings.herd_socket = unix_socket_path(process_.socket);
  return settings;
}

AgentEnd Agent::run() {
  node_->start();
  if (!process_.is_schedulable) node_->stay_cordoned();
  log_->info("started version={} host={} id={} herd={} key={} http={} bus={} docker={}", version(),
             config_.hostname, id_.short_hex(), config_.herd, bus_keys_ ? bus_keys_->id() : "none",
             servers_->local_address(), transport_->endpoint(), config_.docker);
  if (config_.lets_everybody_in()) {
    log_->warn(
        "insecure: anybody who reaches {} has root on this host by way of Docker; use it on "
        "trusted networks only",
        bus_keys_ ? "http=" + servers_->local_address()
                  : "http=" + servers_->local_address() + " or bus=" + transport_->endpoint());
  }
  notifier_.start([this] { return node_->service_state(); });
  tasks_.spawn("run", run_until_signalled());
  tasks_.spawn("reload", reload_when_told());
  log_tasks_.spawn("log", write_held_lines());
  log_tasks_.spawn("outdated", end_when_outdated());
  if (!config_.api_name.host.empty()) host_tasks_.spawn("certificate", follow_certificate());
  io_.run();
  return end_;
}

/// Empty when it is not.
std::string Agent::why_outdated() const {
  if (database_ && database_->is_damaged()) return "the database is damaged";
  if (herd_settings_ && herd_settings_->settings().values_of("setting") !=
                            config_.herd_settings->settings().values_of("setting"))
    return "a setting of the herd has changed";
  if (outside_.address.is_loopback() || bus::is_still_assigned(outside_)) return "";
  const auto now = outside_interface(config_);
  return now ? "this host's address is " + now->address.to_string() + " now" : "";
}

/// It waits one more round, in which the command that changed a setting sees that all hosts have
/// it.
asio::awaitable<void> Agent::end_when_outdated() {
  for (std::string why; end_ != AgentEnd::outdated;) {
    co_await clock_.sleep_for(outdated_look);
    if (database_) database_->restore_if_deleted();
    if (std::exchange(why, why_outdated()).empty() || why.empty() || is_ending_) continue;
    log_->info("restarting reason={}", quote_json(why));
    end_ = AgentEnd::outdated;
    endings_.cancel();
  }
}

asio::awaitable<void> Agent::run_until_signalled() {
  endings_.add(SIGINT);
  endings_.add(SIGTERM);
  endings_.add(SIGUSR1);  // The whole host is shutting down.
  boost::system::error_code outdated;
  const int signal =
      co_await endings_.async_wait(asio::redirect_error(asio::use_awaitable, outdated));
  is_ending_ = true;
  if (!outdated) {
    end_ = AgentEnd::stopped;
    log_->info("stopping signal={}", signal == SIGINT    ? "SIGINT"
                                     : signal == SIGUSR1 ? "SIGUSR1"
                                                         : "SIGTERM");
  }
  // A second signal ends the program at once. After SIGUSR1, systemd still sends its SIGTERM.
  const bool is_shutdown = !outdated && signal == SIGUSR1;
  if (!is_shutdown) endings_.clear();
  hangups_.cancel();
  std::signal(SIGINT, SIG_DFL);
  if (!is_shutdown) std::signal(SIGTERM, SIG_DFL);
  if (is_shutdown || (!outdated && config_.drain_on_stop.count() > 0)) {
    notifier_.stop_takes(max_withdrawal_time + 2 * limits::drain);
    co_await node_->turn_visitors_away();
  }
  if (!outdated && config_.drain_on_stop.count() > 0) {
    notifier_.stop_takes(config_.drain_on_stop + longest_wind_down + 2 * limits::drain);
    co_await node_->drain(clock_.now() + config_.drain_on_stop);
  }
  if (!outdated && node_->has_standbys()) {
    notifier_.stop_takes(last_rounds_timeout + 2 * limits::drain);
    co_await node_->send_last_rounds(clock_.now() + last_rounds_timeout);
  }
  co_await stop();
}

/// Reloads the files at each SIGHUP, until the agent stops.
asio::awaitable<void> Agent::reload_when_told() {
  boost::system::error_code failure;
  while (true) {
    co_await hangups_.async_wait(asio::redirect_error(asio::use_awaitable, failure));
    if (failure) co_return;
    notifier_.reload_begins();
    reloaders_.run();
    notifier_.reload_ended();
  }
}

/// Log lines that could not be written at once would otherwise wait for the next line.
asio::awaitable<void> Agent::write_held_lines() {
  for (;;) {
    co_await clock_.sleep_for(std::chrono::seconds(1));
    write_held_log();
  }
}

asio::awaitable<void> Agent::follow_certificate() {
  for (;;) {
    co_await clock_.sleep_for(std::chrono::milliseconds(250));
    servers_->use_certificate(node_->certificate_for(config_.api_name.host));
  }
}

asio::awaitable<void> Agent::stop() {
  // HTTP clients and requests of peers share one drain time.
  const TimePoint drained = clock_.now() + limits::drain;
  process_.is_schedulable = node_->is_schedulable();
  node_->begin_stop();
  co_await notifier_.stop(end_ == AgentEnd::outdated);
  co_await servers_->stop(drained);
  co_await node_->stop(drained);
  co_await host_tasks_.close();
  servers_.reset();
  herd_api_.reset();
  node_.reset();
  discoveries_.clear();
  programs_.reset();
  transport_->stop();
  transport_.reset();
  docker_.reset();
  co_await log_tasks_.close();
  log_->info("stopped");
}

/// HTTP clients alone may use up the usual soft limit of 1024 descriptors, and a herd of hundreds
/// needs several more for each peer.
void raise_descriptor_limit() {
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = std::min<rlim_t>(limit.rlim_max, 65'536);
  setrlimit(RLIMIT_NOFILE, &limit);
}

/// Logs an uncaught exception, and writes the log's last lines before the program aborts.
[[noreturn]] void end_at_fault() {
  try {
    if (const auto fault = std::current_exception()) std::rethrow_exception(fault);
  } catch (const std::exception& error) {
    get_logger("agent")->critical("stopped by an error error={}", error.what());
  } catch (...) {
    get_logger("agent")->critical("ended by a fault");
  }
  finish_log();
  std::abort();
}

}  // namespace

AgentEnd run_agent(const config::AgentConfig& config, AgentProcess& process) {
  std::signal(SIGPIPE, SIG_IGN);
  std::set_terminate(end_at_fault);
  raise_descriptor_limit();
  AgentEnd end = AgentEnd::failed;
  {
    Agent agent(config, process);
    if (const auto built = agent.build(); !built) {
      get_logger("agent")->error("cannot start: {}", built.error().message);

    } else {
      end = agent.run();
    }
  }
  std::signal(SIGHUP, SIG_IGN);  // Until the next agent takes it.
  if (end != AgentEnd::outdated) finish_log();
  return end;
}

}  // namespace dockherd::agent
