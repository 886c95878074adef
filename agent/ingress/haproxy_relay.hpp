// This host's ingress: HAProxy takes TCP and the web, DatagramRelay takes UDP, and dockherd-net
// sends them what comes for published ports.
#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <string>

#include "agent/ingress/datagram_relay.hpp"
#include "agent/ingress/haproxy_files.hpp"
#include "agent/ingress/haproxy_process.hpp"
#include "agent/ingress/ingress_relay.hpp"
#include "agent/ingress/web_relay.hpp"
#include "agent/network/link_port.hpp"
#include "base/log.hpp"

namespace dockherd::agent {

/// What the running HAProxy processes have been told, for the program that takes them over.
struct RelayState {
  std::string templates;  ///< The configuration for published ports.
  std::vector<pid_t> ports_processes, web_processes;
  std::map<std::string, std::string> port_map;
  WebState routes;
  std::map<std::uint16_t, std::uint16_t> datagram_ports;
};

/// Owned by the proxy, or by an agent without one.
class HaproxyRelay final : public IngressRelay {
 public:
  /// `port`: the first of four that it uses. `certificates`: a folder; empty: no TLS. `directory`:
  /// for its files; empty: a temporary one.
  HaproxyRelay(TaskGroup& tasks, Clock& clock, LinkPort& links, std::uint16_t port,
               std::filesystem::path certificates, Logger log, std::string directory = "");
  ~HaproxyRelay() override;

  asio::awaitable<Result<void>> serve(IngressPlan plan) override;
  void add_certificate(const std::string& name, const std::string& pem) override;
  asio::awaitable<RouteCounts> count_requests() override;
  bool is_there() const override { return HaproxyProcess::is_installed(); }
  std::uint16_t own_port() const override { return settings_.own_port; }

  RelayState state() const;
  /// Goes on with the processes and sockets of `before`, which has served `plan`. Before the first
  /// serve().
  void resume(const RelayState& before, const IngressPlan& plan, InheritedSockets& sockets);

 private:
  asio::awaitable<Result<void>> guard(const IngressPlan& plan, net::RedirectPorts redirects);
  Result<void> make_directory();
  asio::awaitable<Result<void>> serve_ports(const IngressPlan& plan, bool has_direct_clients);
  asio::awaitable<Result<void>> redirect(const IngressPlan& plan);

  Clock& clock_;
  LinkPort& links_;
  std::filesystem::path certificates_;
  Logger log_;
  HaproxySettings settings_;
  bool is_directory_temporary_ = false;
  DatagramRelay datagrams_;
  std::unique_ptr<HaproxyProcess> ports_process_;  // Null until its directory is created.
  std::unique_ptr<WebRelay> web_;
  std::map<std::string, std::string> port_map_;  // As HAProxy has it.
  std::map<std::uint16_t, std::uint16_t> datagram_ports_;
  bool ports_are_outdated_ = false;  // They need a new process.
  bool shows_gateways_ = false;      // Logged once.
  std::string in_use_;               // Web ports that this host uses itself.
};

}  // namespace dockherd::agent
