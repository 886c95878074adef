#include "agent/proxy/proxy.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <csignal>
#include <cstring>

#include "agent/network/link_socket.hpp"
#include "agent/network/name_server.hpp"
#include "agent/proxy/proxy_line.hpp"
#include "base/log_output.hpp"
#include "base/text_file.hpp"
#include "base/version.hpp"
#include "http/listener.hpp"
#include "trust/atomic_file.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds proxy_round{1}, longest_turn{30}, longest_wait_for_quiet{3};
constexpr std::chrono::milliseconds quiet_look{2};
constexpr std::size_t most_waiting_turns = 16;

/// What depends on the settings, and is recreated when they change.
struct ProxyServices {
  ProxyServices(const asio::any_io_executor& executor, Clock& clock, const Logger& log,
                const ProxySettings& settings, const std::filesystem::path& folder)
      : tasks(executor, log),
        links(executor, clock, settings.network_socket),
        names(tasks, clock, log, links) {
    if (settings.ingress_port != 0)
      relay.emplace(tasks, clock, links, settings.ingress_port, settings.certificates, log,
                    folder / "haproxy");
  }

  TaskGroup tasks;
  LinkSocket links;
  NameServer names;
  std::optional<HaproxyRelay> relay;
};

class Proxy {
 public:
  explicit Proxy(ProxyPaths paths) : paths_(std::move(paths)) {}

  Result<void> start(InheritedSockets sockets);
  void run() { io_.run(); }

 private:
  asio::awaitable<void> accept_agents();
  asio::awaitable<void> serve_agent(ProxySocket socket);
  asio::awaitable<ProxyAnswer> carry_out(ProxyRequest request);
  asio::awaitable<void> follow_settings(ProxySettings settings);
  asio::awaitable<void> serve_plan();
  asio::awaitable<void> keep_serving();
  asio::awaitable<void> follow_signals();
  asio::awaitable<void> replace_program();
  void save();

  ProxyPaths paths_;
  std::string program_ = std::filesystem::read_symlink("/proc/self/exe");
  Logger log_ = get_logger("proxy");
  asio::io_context io_{1};
  SystemClock clock_;
  asio::signal_set signals_{io_, SIGINT, SIGTERM, SIGHUP};
  TaskGroup tasks_{io_.get_executor(), log_};
  TaskGroup main_task_{io_.get_executor(), log_};
  http::Listener listener_{io_};
  docker_client::Slots names_turn_{io_.get_executor(), 1, most_waiting_turns};
  docker_client::Slots ports_turn_{io_.get_executor(), 1, most_waiting_turns};
  ProxyRequest told_;                        // Without names, which their server has.
  std::unique_ptr<ProxyServices> services_;  // Null until an agent has called.
  std::string failure_;
  bool is_saved_ = true;
};

Result<void> Proxy::start(InheritedSockets sockets) {
  std::error_code ignored;
  std::filesystem::create_directories(paths_.folder, ignored);
  OwnedDescriptor passed = sockets.take_unix();
  auto listener = passed.is_open()
                      ? http::adopt_unix_listener(io_.get_executor(), std::move(passed))
                      : http::open_unix_listener(io_.get_executor(), paths_.socket);
  if (!listener) return listener.error();
  listener_ = *std::move(listener);
  const auto text = read_text_file(paths_.folder / "state.json", longest_proxy_message);
  if (auto state = decode_proxy_state(text ? *text : ""); state && state->told.names) {
    told_ = std::move(state->told);
    services_ = std::make_unique<ProxyServices>(io_.get_executor(), clock_, log_, told_.settings,
                                                paths_.folder);
    services_->names.resume(*std::exchange(told_.names, std::nullopt), sockets);
    if (services_->relay && told_.plan)
      services_->relay->resume(state->relay, *told_.plan, sockets);
  }
  log_->info("{} version={}", services_ ? "resumed" : "started", version());
  tasks_.spawn("agents", accept_agents());
  tasks_.spawn("serving", keep_serving());
  main_task_.spawn("signals", follow_signals());
  return {};
}

asio::awaitable<void> Proxy::accept_agents() {
  for (;;) {
    boost::system::error_code failure;
    ProxySocket socket =
        co_await listener_.async_accept(asio::redirect_error(asio::use_awaitable, failure));
    if (failure) co_await clock_.sleep_for(proxy_round);
    if (!failure) tasks_.spawn("agent", serve_agent(std::move(socket)));
  }
}

asio::awaitable<void> Proxy::serve_agent(ProxySocket socket) {
  for (;;) {
    const std::string line = co_await read_proxy_line(socket);
    auto request = decode_proxy_request(line);
    if (!request) co_return;
    const ProxyAnswer answer = co_await carry_out(std::move(*request));
    co_await write_proxy_line(socket, encode_proxy_answer(answer));
  }
}

asio::awaitable<void> Proxy::follow_settings(ProxySettings settings) {
  const auto names = co_await names_turn_.acquire(clock_.now() + longest_turn);
  const auto ports = co_await ports_turn_.acquire(clock_.now() + longest_turn);
  if (!names || !ports || (services_ && told_.settings == settings)) co_return;
  if (services_) {
    net::NetRequest no_ports = net::RedirectPorts();
    co_await services_->links.ask(std::move(no_ports));
    co_await services_->tasks.close();
  }
  services_.reset();
  services_ =
      std::make_unique<ProxyServices>(io_.get_executor(), clock_, log_, settings, paths_.folder);
  told_.settings = std::move(settings);
}

asio::awaitable<ProxyAnswer> Proxy::carry_out(ProxyRequest request) {
  if (!services_ || told_.settings != request.settings) co_await follow_settings(request.settings);
  ProxyAnswer answer;
  if (request.recalls) answer.memory = told_.memory;
  if (request.names) {
    const auto turn = co_await names_turn_.acquire(clock_.now() + longest_turn);
    is_saved_ = is_saved_ && request.names->changes_nothing();
    if (!turn || !services_) co_return answer;
    auto gateways = co_await services_->names.tell(std::move(*request.names));
    answer.gateways = std::move(*gateways);
  }
  if (request.counts) {
    const auto turn = co_await ports_turn_.acquire(clock_.now() + longest_turn);
    if (turn && services_ && services_->relay)
      answer.counts = co_await services_->relay->count_requests();
  }
  for (const auto& [name, pem] : request.certificates) {
    if (services_ && services_->relay) services_->relay->add_certificate(name, pem);
  }
  if (request.plan) {
    told_.plan = std::move(request.plan);
    told_.memory = std::move(request.memory);
    co_await serve_plan();
    is_saved_ = false;
  }
  answer.failure = failure_;
  co_return answer;
}

/// Also keeps the connection to dockherd-net, which takes names and ports away from a host without
/// one.
asio::awaitable<void> Proxy::serve_plan() {
  const auto turn = co_await ports_turn_.acquire(clock_.now() + longest_turn);
  if (!turn || !services_) co_return;
  if (!services_->relay || !told_.plan) {
    co_await services_->links.ask(net::NetRequest(net::ListConnected()));
    co_return;
  }
  const auto served = co_await services_->relay->serve(*told_.plan);
  failure_ = served ? "" : served.error().message;
}

/// Programs of this host take ports and give them back, and HAProxy may crash.
asio::awaitable<void> Proxy::keep_serving() {
  for (;;) {
    co_await serve_plan();
    if (!is_saved_) save();
    write_held_log();
    co_await clock_.sleep_for(proxy_round);
  }
}

void Proxy::save() {
  if (!services_) return;
  ProxyState state{told_, services_->relay ? services_->relay->state() : RelayState()};
  state.told.names = services_->names.table().everything();
  if (!trust::replace_file(paths_.folder / "state.json", encode_proxy_state(state)))
    log_->warn("the proxy cannot save its state folder={} error={}", paths_.folder.string(),
               std::strerror(errno));
  is_saved_ = true;
}

asio::awaitable<void> Proxy::follow_signals() {
  for (;;) {
    const int signal = co_await signals_.async_wait(asio::use_awaitable);
    if (signal != SIGHUP) break;
    co_await replace_program();
  }
  co_await tasks_.close();
  if (services_) co_await services_->tasks.close();
  save();
  services_.reset();
  log_->info("stopped");
}

/// Returns only when that fails.
asio::awaitable<void> Proxy::replace_program() {
  const auto names = co_await names_turn_.acquire(clock_.now() + longest_turn);
  const auto ports = co_await ports_turn_.acquire(clock_.now() + longest_turn);
  const TimePoint deadline = clock_.now() + longest_wait_for_quiet;
  while (services_ && !services_->names.is_idle() && clock_.now() < deadline)
    co_await clock_.sleep_for(quiet_look);
  save();
  write_held_log();
  InheritedSockets::prepare_exec();
  struct sigaction ignore{}, before{};
  ignore.sa_handler = SIG_IGN;  // Until the next program can take it.
  ::sigaction(SIGHUP, &ignore, &before);
  ::execl(program_.c_str(), program_.c_str(), "proxy", "--socket", paths_.socket.c_str(),
          "--folder", paths_.folder.c_str(), nullptr);
  log_->error("keeping the running program program={} error={}", program_, std::strerror(errno));
  ::sigaction(SIGHUP, &before, nullptr);
}

}  // namespace

int run_proxy(const ProxyPaths& paths) {
  std::signal(SIGPIPE, SIG_IGN);
  InheritedSockets sockets = InheritedSockets::of_this_process();
  Proxy proxy(paths);
  const auto started = proxy.start(std::move(sockets));
  if (started) proxy.run();
  if (!started) get_logger("proxy")->error("cannot start: {}", started.error().message);
  finish_log();
  return started ? EXIT_SUCCESS : EXIT_FAILURE;
}

}  // namespace dockherd::agent
