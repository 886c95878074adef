#include "agent/entry/haproxy_relay.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <system_error>

#include "agent/entry/certificates.hpp"
#include "base/limits.hpp"
#include "base/text.hpp"
#include "base/text_file.hpp"
#include "trust/atomic_file.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds certificates_look{5};
/// For so long a name on the web is known after its last container, which may be replaced just now.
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
                           std::filesystem::path certificates, Logger log)
    : clock_(clock),
      links_(links),
      certificates_(std::move(certificates)),
      log_(std::move(log)),
      datagrams_(tasks, clock) {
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
  if (!settings_.directory.empty()) return {};
  std::error_code failure;
  std::string made = std::filesystem::temp_directory_path(failure) / "dockherd-entry-XXXXXX";
  if (failure || ::mkdtemp(made.data()) == nullptr) {
    return Error(errc::internal, made + ": " + std::strerror(errno));
  }
  settings_.directory = made;
  ports_process_ = std::make_unique<HaproxyProcess>(clock_, made, "ports");
  web_process_ = std::make_unique<HaproxyProcess>(clock_, made, "web");
  return {};
}

asio::awaitable<Result<void>> HaproxyRelay::serve(EntryPlan plan) {
  if (auto made = make_directory(); !made) co_return made;
  keep_names(plan);
  auto ports = co_await serve_ports(plan);
  auto web = co_await serve_web(plan);
  auto redirected = co_await redirect(plan);
  if (!ports) co_return ports;
  if (!web) co_return web;
  co_return redirected;
}

/// Names without containers cost little, and each change of the names a new process.
void HaproxyRelay::keep_names(EntryPlan& plan) {
  const TimePoint now = clock_.now();
  for (const auto& [name, targets] : plan.web) names_seen_.insert_or_assign(name, now);
  std::erase_if(names_seen_, [now](const auto& seen) { return now - seen.second > name_stays; });
  for (const auto& [name, seen] : names_seen_) {
    plan.web.try_emplace(name);
    plan.own_web.try_emplace(name);
  }
}

asio::awaitable<Result<void>> HaproxyRelay::serve_ports(const EntryPlan& plan) {
  const std::string file = settings_.directory + "/" + port_map_file;
  std::map<std::string, std::string> map = port_map(plan);
  if (ports_process_->runs()) {
    auto commands = map_changes(file, port_map_, map);
    if (commands.empty()) co_return Result<void>();
    const auto told = co_await ports_process_->tell(std::move(commands));
    // It answers each change with an empty line.
    if (told && told->find_first_not_of('\n') == told->npos) {
      port_map_ = std::move(map);
      co_return Result<void>();
    }
  } else if (map.empty()) {
    co_return Result<void>();
  }
  std::string text;
  for (const auto& [key, value] : map) text.append(key).append(" ").append(value).append("\n");
  if (!trust::replace_file(file, text)) {
    co_return Error(errc::internal, file + ": " + std::strerror(errno));
  }
  auto started = co_await ports_process_->start(ports_config(settings_));
  if (started) port_map_ = std::move(map);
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

asio::awaitable<Result<void>> HaproxyRelay::serve_web(const EntryPlan& plan) {
  if (plan.web.empty()) {
    web_process_->end();
    co_return Result<void>();
  }
  const bool is_certified_anew = certificates_have_changed();
  const auto commands = slots_.change(plan.web, plan.own_web);
  if (commands && !is_certified_anew && web_process_->runs()) {
    if (commands->empty()) co_return Result<void>();
    const auto told = co_await web_process_->tell(*commands);
    if (told && told->find("No such") == told->npos) co_return Result<void>();
  }
  if (is_certified_anew) copy_certificates();
  const std::string maps = settings_.directory + "/";
  const bool are_written =
      trust::replace_file(maps + web_map_file, web_map(slots_.web(), "web")) &&
      trust::replace_file(maps + own_map_file, web_map(slots_.own_web(), "own"));
  if (!are_written) co_return Error(errc::internal, maps + ": " + std::strerror(errno));
  co_return co_await web_process_->start(web_config(settings_, slots_, has_certificates_));
}

/// A published port 80 is the container's; else browsers find names there.
asio::awaitable<Result<void>> HaproxyRelay::redirect(const EntryPlan& plan) {
  RedirectPorts request;
  for (const auto& [port, local] : datagrams_.serve(plan.ports)) {
    request.ports.push_back({true, false, port, local});
  }
  if (ports_process_->runs()) {
    for (const auto& [port, targets] : plan.ports) {
      if (!port.is_udp) request.ports.push_back({false, false, port.port, settings_.ports_port});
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
  const bool are_too_many = request.ports.size() > most_redirects;
  if (are_too_many) request.ports.resize(most_redirects);
  const auto answer = co_await links_.ask(NetRequest(std::move(request)));
  if (!answer) co_return answer.error();
  std::vector<std::string> in_use = answer->words;
  std::erase_if(in_use, [](const auto& port) { return port != "tcp:80" && port != "tcp:443"; });
  if (!serves_web) in_use.clear();
  if (const std::string ports = join(in_use); ports != in_use_) {
    in_use_ = ports;
    if (!ports.empty()) {
      log_->warn("this host uses {} itself: names on the web are at port {}", ports,
                 settings_.web_port);
    }
  }
  if (are_too_many) {
    co_return Error(errc::too_large, "more than " + std::to_string(most_redirects) +
                                         " ports of other hosts are published");
  }
  co_return Result<void>();
}

}  // namespace dockherd::agent
