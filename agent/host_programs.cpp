#include "agent/host_programs.hpp"

namespace dockherd::agent {

HostPrograms::HostPrograms(TaskGroup& tasks, Clock& clock, const config::AgentConfig& config,
                           const config::TunnelHosts& hosts)
    : tasks_(tasks),
      clock_(clock),
      config_(config),
      links_(tasks.executor(), clock, config.network_socket) {
  if (config.tunnel) mesh_ = std::make_unique<MeshLinker>(tasks.executor(), config, hosts);
  proxy_ = std::make_unique<ProxyClient>(
      tasks.executor(), clock, config.proxy_socket,
      ProxySettings{config.network_socket, config.ingress_port, config.web_certificates});
  if (!proxy_->is_reached()) proxy_.reset();
  if (proxy_ == nullptr && config.ingress_port != 0)
    own_relay_ = std::make_unique<HaproxyRelay>(tasks, clock, links_, config.ingress_port,
                                                config.web_certificates, get_logger("entry"));
}

Result<void> HostPrograms::open_tunnel() {
  if (mesh_ == nullptr) return {};
  if (auto opened = mesh_->open(); !opened) return opened;
  tasks_.spawn("tunnel", mesh_->keep(links_, clock_, get_logger("agent")));
  return {};
}

IngressRelay* HostPrograms::relay() {
  if (config_.ingress_port == 0) return nullptr;
  return proxy_ != nullptr ? static_cast<IngressRelay*>(proxy_.get()) : own_relay_.get();
}

}  // namespace dockherd::agent
