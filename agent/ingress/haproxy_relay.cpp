#include "agent/ingress/haproxy_relay.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <system_error>

#include "agent/ingress/certificates.hpp"
#include "base/limits.hpp"
#include "base/text.hpp"
#include "base/text_file.hpp"
#include "trust/atomic_file.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds certificates_look{5};
/// For so long an HTTP route is known after its last container, which may be replaced just now.
constexpr std::chrono::minutes name_stays{5};

bool has_ipv6() {
  const auto addresses = read_text_file("/proc/self/net/if_inet6", limits::json_bytes);
  return addresses && !addresses->empty();
}

/// What turns HAProxy's map from one into the other. New keys come first, so a port always has one.
std::vector<std::string> map_changes(const std::string& map,
                                     const std::map<std::string, std::string>& before,
                                     const std::map<std::string, std::string>& after) {
  std::vector<std::string> commands;
  for (const auto& [key, value] : after) {
    const auto known = before.find(key);
    if (known != before.end() && known->second == value) continue;
    std::string& command = commands.emplace_back(known == before.end() ? "add map " : "set map ");
    command.append(map).append(" ").append(key).append(" ").append(value);
  }
  for (const auto& [key, value] : before) {
    if (after.contains(key)) continue;
    std::string& command = commands.emplace_back("del map ");
    command.append(map).append(" ").append(key);
  }
  return commands;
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
  web_process_.reset();
  std::error_code ignored;
  if (!settings_.directory.empty()) std::filesystem::remove_all(settings_.directory, ignored);
}

Result<void> HaproxyRelay::make_directory() {
  if (ports_process_ != nullptr) return {};
  std::error_code failure;
  if (settings_.directory.empty()) {
    std::string made = std::filesystem::temp_directory_path(failure) / "dockherd-entry-XXXXXX";
    if (failure || ::mkdtemp(made.data()) == nullptr)
      return Error(errc::internal, made + ": " + std::strerror(errno));
    settings_.directory = made;
  }
  std::filesystem::create_directories(settings_.directory, failure);
  ports_process_ = std::make_unique<HaproxyProcess>(clock_, settings_.directory, "ports");
  web_process_ = std::make_unique<HaproxyProcess>(clock_, settings_.directory, "web");
  return {};
}

std::string HaproxyRelay::templates() const {
  return ports_config(settings_) +
         web_config(settings_, WebSlots({{"/", {std::nullopt}}}, {}), true, {"/"});
}

RelayState HaproxyRelay::state() const {
  if (ports_process_ == nullptr) return {};
  return {ports_are_outdated_ || web_is_outdated_ ? "" : templates(),
          ports_process_->processes(),
          web_process_->processes(),
          port_map_,
          slots_.web(),
          slots_.own_web(),
          private_web_,
          known_certificates_,
          has_certificates_,
          datagram_ports_};
}

void HaproxyRelay::resume(const RelayState& before, const IngressPlan& plan,
                          InheritedSockets& sockets) {
  if (!make_directory()) return;
  ports_process_->adopt(before.ports_processes);
  web_process_->adopt(before.web_processes);
  ports_are_outdated_ = web_is_outdated_ = before.templates != templates();
  port_map_ = before.port_map;
  slots_ = WebSlots(before.web, before.own_web);
  for (const auto& [name, servers] : before.web) names_seen_[name] = clock_.now();
  private_web_ = before.private_web;
  if (web_process_->runs()) {  // Else the copies of the certificates may be gone, too.
    known_certificates_ = before.certificates;
    has_certificates_ = before.has_certificates;
  }
  datagrams_.resume(before.datagram_ports, sockets);
  datagram_ports_ = datagrams_.serve(plan.ports);
}

asio::awaitable<Result<void>> HaproxyRelay::serve(IngressPlan plan) {
  if (auto made = make_directory(); !made) co_return made;
  keep_names(plan);
  auto ports = co_await serve_ports(plan);
  auto web = co_await serve_web(plan);
  auto redirected = co_await redirect(plan);
  if (!ports) co_return ports;
  if (!web) co_return web;
  co_return redirected;
}

/// Keeps routes that have no containers: they cost little, and each change of the routes needs a
/// new process.
void HaproxyRelay::keep_names(IngressPlan& plan) {
  const TimePoint now = clock_.now();
  for (const auto& [name, targets] : plan.web) names_seen_.insert_or_assign(name, now);
  std::erase_if(names_seen_, [now](const auto& seen) { return now - seen.second > name_stays; });
  for (const auto& [name, seen] : names_seen_) {
    plan.web.try_emplace(name);
    plan.own_web.try_emplace(name);
  }
}

asio::awaitable<Result<void>> HaproxyRelay::serve_ports(const IngressPlan& plan) {
  const std::string file = settings_.directory + "/" + port_map_file;
  std::map<std::string, std::string> map = port_map(plan);
  if (ports_process_->runs() && !ports_are_outdated_) {
    auto commands = map_changes(file, port_map_, map);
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
  std::string text;
  for (const auto& [key, value] : map) text.append(key).append(" ").append(value).append("\n");
  if (!trust::replace_file(file, text)) {
    co_return Error(errc::internal, file + ": " + std::strerror(errno));
  }
  auto started = co_await ports_process_->start(ports_config(settings_));
  if (started) port_map_ = std::move(map);
  ports_are_outdated_ = !started && ports_process_->runs();
  co_return started;
}

bool HaproxyRelay::certificates_have_changed() {
  const TimePoint now = clock_.now();
  const bool is_seen =
      certificates_seen_ != TimePoint() && now - certificates_seen_ < certificates_look;
  if (certificates_.empty() || is_seen) return false;
  certificates_seen_ = now;
  return certificates_signature(find_certificates(certificates_)) != known_certificates_;
}

void HaproxyRelay::copy_certificates() {
  const auto certificates = find_certificates(certificates_);
  known_certificates_ = certificates_signature(certificates);
  const auto faults = agent::copy_certificates(
      certificates, std::filesystem::path(settings_.directory) / certificates_directory);
  for (const std::string& fault : faults) log_->error("a certificate is not used: {}", fault);
  has_certificates_ = certificates.size() > faults.size();
  log_->info("certificates for the web are read count={}", certificates.size() - faults.size());
}

asio::awaitable<Result<void>> HaproxyRelay::serve_web(const IngressPlan& plan) {
  if (plan.web.empty()) {
    web_process_->end();
    co_return Result<void>();
  }
  const bool is_certified_again = certificates_have_changed();
  const auto commands = slots_.change(plan.web, plan.own_web);
  // A route stays private while it has no containers, so that its next container is not public for
  // a moment.
  std::set<std::string> private_web = plan.private_web;
  for (const std::string& name : private_web_) {
    if (plan.web.contains(name) && plan.web.at(name).empty()) private_web.insert(name);
  }
  web_is_outdated_ = web_is_outdated_ || private_web != private_web_;
  private_web_ = std::move(private_web);
  if (commands && !is_certified_again && !web_is_outdated_ && web_process_->runs()) {
    if (commands->empty()) co_return Result<void>();
    const auto told = co_await web_process_->tell(*commands);
    if (told && told->find("No such") == told->npos) co_return Result<void>();
  }
  if (is_certified_again) copy_certificates();
  const std::string maps = settings_.directory + "/";
  const bool are_written =
      trust::replace_file(maps + web_map_file, web_map(slots_.web(), "web")) &&
      trust::replace_file(maps + own_map_file, web_map(slots_.own_web(), "own"));
  if (!are_written) co_return Error(errc::internal, maps + ": " + std::strerror(errno));
  auto started =
      co_await web_process_->start(web_config(settings_, slots_, has_certificates_, private_web_));
  web_is_outdated_ = !started;
  co_return started;
}

/// A dockherd-net of an older version declines, and has no such guard.
asio::awaitable<Result<void>> HaproxyRelay::guard(const IngressPlan& plan,
                                                  net::RedirectPorts redirects) {
  net::GuardPorts request{settings_.ports_port, settings_.own_port, {}};
  if (web_process_->runs()) {  // Clients may also call these ports themselves.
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
  for (const auto& [port, local] : datagram_ports_)
    request.ports.push_back({true, false, port, local, plan.private_ports.contains({port, true})});
  if (ports_process_->runs()) {
    for (const auto& [port, targets] : plan.ports) {
      if (!port.is_udp)
        request.ports.push_back(
            {false, false, port.port, settings_.ports_port, plan.private_ports.contains(port)});
    }
  }
  const bool serves_web = web_process_->runs();
  if (serves_web) {
    if (!plan.ports.contains({http_port, false})) {
      request.ports.push_back({false, true, http_port, settings_.web_port});
    }
    if (has_certificates_ && !plan.ports.contains({https_port, false})) {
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
