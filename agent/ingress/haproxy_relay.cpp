#include "agent/ingress/haproxy_relay.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <system_error>

#include "agent/ingress/local_targets.hpp"
#include "base/limits.hpp"
#include "base/system_programs.hpp"
#include "base/text.hpp"
#include "base/text_file.hpp"
#include "trust/atomic_file.hpp"

namespace dockherd::agent {

namespace {

bool has_ipv6() {
  const auto addresses = read_text_file("/proc/self/net/if_inet6", limits::json_bytes);
  return addresses && !addresses->empty();
}

}  // namespace

HaproxyRelay::HaproxyRelay(TaskGroup& tasks, Clock& clock, LinkPort& links, std::uint16_t port,
                           std::filesystem::path certificates, Logger log, std::string directory)
    : clock_(clock),
      links_(links),
      certificates_(std::move(certificates)),
      log_(std::move(log)),
      datagrams_(tasks, clock, port) {
  settings_.directory = std::move(directory);
  settings_.ports_port = port;
  settings_.web_port = static_cast<std::uint16_t>(port + 1);
  settings_.secure_port = static_cast<std::uint16_t>(port + 2);
  settings_.own_port = static_cast<std::uint16_t>(port + 3);
  settings_.has_ipv6 = has_ipv6();
}

HaproxyRelay::~HaproxyRelay() {
  ports_process_.reset();
  web_.reset();
  std::error_code ignored;
  // A directory that was given keeps the herd's certificates for the next proxy.
  if (is_directory_temporary_) std::filesystem::remove_all(settings_.directory, ignored);
}

Result<void> HaproxyRelay::make_directory() {
  if (ports_process_ != nullptr) return {};
  std::error_code failure;
  if (settings_.directory.empty()) {
    const auto made = create_private_folder("dockherd-entry");
    if (!made) return made.error();
    settings_.directory = *made;
    is_directory_temporary_ = true;
  }
  std::filesystem::create_directories(settings_.directory, failure);
  ports_process_ = std::make_unique<HaproxyProcess>(clock_, settings_.directory, "ports");
  web_ = std::make_unique<WebRelay>(clock_, settings_, certificates_, log_);
  return {};
}

RelayState HaproxyRelay::state() const {
  if (ports_process_ == nullptr) return {};
  return {ports_are_outdated_ ? "" : ports_config(settings_),
          ports_process_->processes(),
          web_->processes(),
          port_map_,
          web_->state(),
          datagram_ports_};
}

void HaproxyRelay::add_certificate(const std::string& name, const std::string& pem) {
  if (make_directory()) web_->add_certificate(name, pem);
}

asio::awaitable<RouteCounts> HaproxyRelay::count_requests() {
  if (web_ == nullptr) co_return RouteCounts();
  co_return co_await web_->count_requests();
}

void HaproxyRelay::resume(const RelayState& before, const IngressPlan& plan,
                          InheritedSockets& sockets) {
  if (!make_directory()) return;
  ports_process_->adopt(before.ports_processes);
  web_->resume(before.routes, before.web_processes);
  ports_are_outdated_ = before.templates != ports_config(settings_);
  port_map_ = before.port_map;
  datagrams_.resume(before.datagram_ports, sockets);
  datagram_ports_ = datagrams_.serve(plan.ports);
}

asio::awaitable<Result<void>> HaproxyRelay::serve(IngressPlan plan) {
  if (auto made = make_directory(); !made) co_return made;
  plan.is_https_taken = plan.is_https_taken || in_use_.contains("tcp:443");
  net::NetRequest request = local_ports_request(plan);
  const auto local = co_await links_.ask(std::move(request));
  // The ports work all the same, also with the dockherd-net of an earlier release.
  const bool shows_gateways = !local && !plan.local_targets.empty();
  if (!std::exchange(shows_gateways_, shows_gateways) && shows_gateways)
    log_->warn("clients of published ports appear to come from a gateway error={}",
               loggable(local.error().message, 256));
  auto ports = co_await serve_ports(plan, local && !local->words.empty());
  auto web = co_await web_->serve(plan);
  auto redirected = co_await redirect(plan);
  if (!ports) co_return ports;
  if (!web) co_return web;
  co_return redirected;
}

asio::awaitable<Result<void>> HaproxyRelay::serve_ports(const IngressPlan& plan,
                                                        bool has_direct_clients) {
  const std::string file = settings_.directory + "/" + port_map_file;
  std::map<std::string, std::string> map = port_map(plan);
  if (has_direct_clients) map.merge(remote_port_map(plan));
  const bool was_hung = co_await ports_process_->end_if_hung();
  if (was_hung) log_->warn("restarting the haproxy for published ports, as it does not answer");
  if (ports_process_->runs() && !ports_are_outdated_) {
    // New keys come first, so that a port always has one.
    const MapChanges changes = map_changes(file, port_map_, map);
    std::vector<std::string> commands = changes.writes;
    commands.insert(commands.end(), changes.removals.begin(), changes.removals.end());
    if (commands.empty()) co_return Result<void>();
    const auto told = co_await ports_process_->tell(std::move(commands));
    // It answers each change with an empty line.
    if (told && told->find_first_not_of('\n') == told->npos) {
      port_map_ = std::move(map);
      co_return Result<void>();
    }
  } else if (map.empty() && !ports_process_->runs()) {
    co_return Result<void>();
  }
  if (!trust::replace_file(file, map_text(map))) {
    co_return Error(errc::internal, file + ": " + std::strerror(errno));
  }
  auto started = co_await ports_process_->start(ports_config(settings_));
  if (started) port_map_ = std::move(map);
  ports_are_outdated_ = !started && ports_process_->runs();
  co_return started;
}

/// A dockherd-net of an older version declines, and has no such guard.
asio::awaitable<Result<void>> HaproxyRelay::guard(const IngressPlan& plan,
                                                  net::RedirectPorts redirects) {
  net::GuardPorts request{settings_.ports_port, settings_.own_port, {}};
  if (web_->runs()) {  // Clients may also call these ports themselves.
    const net::IpAddress container =
        net::plain_address(stand_in_address).value_or(net::IpAddress());
    request.ports.push_back({false, settings_.web_port, container, http_port});
    request.ports.push_back({false, settings_.own_port, container, http_port});
    request.ports.push_back({false, settings_.secure_port, container, https_port});
  }
  for (const net::Redirect& each : redirects.ports) {
    const auto known = plan.inside.find({each.from, each.is_udp});
    const HostPort inside =
        known == plan.inside.end() ? HostPort{stand_in_address, each.from} : known->second;
    request.ports.push_back({each.is_udp, each.from,
                             net::plain_address(inside.host).value_or(net::IpAddress()),
                             inside.port});
    request.last = std::max(request.last, each.to);
  }
  const auto answer = co_await links_.ask(net::NetRequest(std::move(request)));
  if (!answer || answer->words.empty()) co_return Result<void>();
  co_return Error(errc::declined, join(answer->words, " "));
}

/// Ports 80 and 443 lead to the HTTP routes, unless a container has published them.
asio::awaitable<Result<void>> HaproxyRelay::redirect(const IngressPlan& plan) {
  net::RedirectPorts request;
  datagram_ports_ = datagrams_.serve(plan.ports, plan.out_of_sight);
  const auto publish = [&](IngressPort port, std::uint16_t local) {
    const bool is_private = plan.private_ports.contains(port);
    const bool by_ipv6 = settings_.has_ipv6 && !is_private;
    request.ports.push_back({port.is_udp, by_ipv6, port.port, local, is_private, by_ipv6});
  };
  for (const auto& [port, local] : datagram_ports_) publish({port, true}, local);
  if (ports_process_->runs()) {
    for (const auto& [port, targets] : plan.ports) {
      if (!port.is_udp) publish(port, settings_.ports_port);
    }
  }
  const bool serves_web = web_->runs();
  if (serves_web) {
    if (!plan.ports.contains({http_port, false})) {
      request.ports.push_back({false, true, http_port, settings_.web_port});
    }
    if (web_->has_certificates() && !plan.ports.contains({https_port, false})) {
      request.ports.push_back({false, true, https_port, settings_.secure_port});
    }
  }
  const bool are_too_many = request.ports.size() > net::most_redirects;
  if (are_too_many) request.ports.resize(net::most_redirects);
  // Serve nothing rather than something that the host's own rules may forbid.
  const auto guarded = co_await guard(plan, request);
  if (!guarded) request.ports.clear();
  const auto answer = co_await links_.ask(net::NetRequest(std::move(request)));
  if (!guarded) co_return guarded;
  if (!answer) co_return answer.error();
  std::vector<std::string> in_use = answer->words;
  std::erase_if(in_use, [](const auto& port) { return port != "tcp:80" && port != "tcp:443"; });
  if (!serves_web) in_use.clear();
  if (const std::string ports = join(in_use); ports != in_use_) {
    in_use_ = ports;
    if (!ports.empty()) {
      log_->warn("this host uses {} itself: HTTP routes are at port {}", ports, settings_.web_port);
    }
  }
  if (are_too_many) {
    co_return Error(errc::too_large, "more than " + std::to_string(net::most_redirects) +
                                         " ports of other hosts are published");
  }
  co_return Result<void>();
}

}  // namespace dockherd::agent
