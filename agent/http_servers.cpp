#include "agent/http_servers.hpp"

#include <utility>

#include "agent/network_plan.hpp"
#include "base/log.hpp"
#include "base/version.hpp"
#include "http/listener.hpp"
#include "trust/herd_tls.hpp"

namespace dockherd::agent {

namespace {

/// Logs what should be checked in the certificate files, although they work.
Result<trust::SslContext> clients_context(const trust::CertificateFiles& files) {
  std::vector<std::string> notes;
  auto context = trust::listener_context(files, notes);
  for (const std::string& note : notes) get_logger("agent")->warn("{}", note);
  return context;
}

}  // namespace

Result<http::UpstreamTls> upstream_tls(const config::AgentConfig& config) {
  http::UpstreamTls tls;
  for (const trust::HerdKey& key : config.keys) {
    tls.agents.push_back(trust::agent_client_context(key));
  }
  if (!config.docker_by_tls()) return tls;
  auto daemon = trust::daemon_context(*config.docker_tls);
  if (!daemon) return daemon.error();
  tls.daemon = *std::move(daemon);
  return tls;
}

HttpServers::HttpServers(asio::any_io_executor executor, Clock& clock,
                         const config::AgentConfig& config)
    : executor_(std::move(executor)), clock_(clock), config_(config) {}

HttpServers::~HttpServers() = default;

Result<void> HttpServers::open(const bus::NetworkInterface& interface, Reloaders& reloaders) {
  if (config_.tls) {
    auto holder =
        trust::TlsHolder::create([files = *config_.tls] { return clients_context(files); });
    if (!holder) return holder.error();
    clients_tls_ = *std::move(holder);
    reloaders.add("the certificate of the clients' port",
                  [holder = clients_tls_] { return holder->reload(); });
  }
  return config_.keys.empty() ? Result<void>() : open_for_agents(interface);
}

Result<void> HttpServers::open_for_agents(const bus::NetworkInterface& interface) {
  auto holder = trust::TlsHolder::create([keys = config_.keys]() -> Result<trust::SslContext> {
    return trust::agents_listener_context(keys);
  });
  if (!holder) return holder.error();
  agents_tls_ = *std::move(holder);
  const AgentsPlan plan = agents_plan(config_, interface);
  auto listener = http::open_listener(executor_, plan.listen.text());
  if (!listener) return Error(listener.error()).at_field("agentsPort");
  agents_listen_ = plan.listen.text();
  agents_address_ = HostPort{plan.advertised, listener->local_endpoint().port()}.text();
  agents_listener_ = *std::move(listener);
  return {};
}

std::unique_ptr<http_api::Server> HttpServers::make_server(const http_api::Handlers& handlers,
                                                           http_api::ServerSettings settings) {
  settings.product = "dockherd/" + version();
  return std::make_unique<http_api::Server>(executor_, clock_, handlers, std::move(settings),
                                            get_logger("http_api"));
}

Result<void> HttpServers::start_on_socket(const http_api::Handlers& handlers,
                                          const OwnedDescriptor& passed) {
  if (config_.socket.empty() && !passed.is_open()) return {};
  auto listener = config_.socket.empty()
                      ? http::adopt_unix_listener(executor_, OwnedDescriptor(::dup(passed.get())))
                      : http::open_unix_listener(executor_, config_.socket);
  if (!listener) return Error(listener.error()).at_field("socket");
  http_api::ServerSettings settings;
  settings.on_unix_socket = true;
  settings.limits = config_.limits;
  local_ = make_server(handlers, std::move(settings));
  local_->start(*std::move(listener));
  return {};
}

void HttpServers::start_as_manager(const http_api::Handlers& handlers,
                                   const OwnedDescriptor& passed) {
  if (!passed.is_open()) return;
  auto listener = http::adopt_unix_listener(executor_, OwnedDescriptor(::dup(passed.get())));
  http_api::ServerSettings settings;
  settings.on_unix_socket = settings.as_manager = true;
  settings.limits = config_.limits;
  manager_ = make_server(handlers, std::move(settings));
  manager_->start(std::move(listener));
}

Result<void> HttpServers::start_by_name(const http_api::Handlers& handlers) {
  const HostPort& name = config_.api_name;
  if (name.host.empty()) return {};
  const std::filesystem::path authority = config_.tls ? config_.tls->authority : "";
  if (!config_.users_file && authority.empty())
    return Error(errc::bad_config, "it needs users, or anybody could control the herd there");
  auto holder = trust::TlsHolder::create(
      [this, authority] { return trust::listener_context(certificate_, authority); });
  if (!holder) return holder.error();
  http_api::ServerSettings settings;
  settings.address = HostPort{config_.http.host == "::" ? "::" : "0.0.0.0", name.port}.text();
  settings.tls = *holder;
  settings.limits = config_.limits;
  auto server = make_server(handlers, std::move(settings));
  if (auto started = server->start(); !started) return started;
  named_ = std::move(server);
  named_tls_ = *std::move(holder);
  return {};
}

void HttpServers::use_certificate(const std::string& pem) {
  if (!named_tls_ || pem.empty() || std::exchange(certificate_, pem) == pem) return;
  if (const auto done = named_tls_->reload(); !done)
    get_logger("agent")->error("the certificate of apiName is not used error={}",
                               done.error().message);
}

Result<void> HttpServers::start(const http_api::Handlers& handlers, const OwnedDescriptor& passed,
                                const OwnedDescriptor& passed_for_tasks) {
  http_api::ServerSettings for_clients;
  for_clients.address = config_.http.text();
  for_clients.tls = clients_tls_;
  for_clients.limits = config_.limits;
  clients_ = make_server(handlers, std::move(for_clients));
  if (auto started = clients_->start(); !started) return started;
  if (auto started = start_on_socket(handlers, passed); !started) return started;
  start_as_manager(handlers, passed_for_tasks);
  // It may be set for the whole herd, and must not keep an agent from starting.
  if (const auto started = start_by_name(handlers); !started)
    get_logger("agent")->error("apiName is not served error={}", started.error().message);
  if (!agents_listener_) return {};
  http_api::ServerSettings for_agents;
  for_agents.address = agents_listen_;
  for_agents.tls = agents_tls_;
  for_agents.for_agents = true;
  agents_ = make_server(handlers, std::move(for_agents));
  agents_->start(*std::exchange(agents_listener_, std::nullopt));
  return {};
}

asio::awaitable<void> HttpServers::stop(TimePoint drain_deadline) {
  clients_->begin_stop();
  if (named_) named_->begin_stop();
  if (local_) local_->begin_stop();
  if (manager_) manager_->begin_stop();
  if (agents_) agents_->begin_stop();
  co_await clients_->stop(drain_deadline);
  if (named_) co_await named_->stop(drain_deadline);
  if (local_) co_await local_->stop(drain_deadline);
  if (manager_) co_await manager_->stop(drain_deadline);
  if (agents_) co_await agents_->stop(drain_deadline);
}

}  // namespace dockherd::agent
