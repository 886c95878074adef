// Everything an agent is started with, resolved: flags, files, environment and defaults are merged
// and checked. Plain values; must not know where each came from.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "base/address.hpp"
#include "base/log.hpp"
#include "config/node_options.hpp"
#include "config/settings_store.hpp"
#include "http_api/client_limits.hpp"
#include "trust/certificate_tls.hpp"
#include "trust/herd_key.hpp"

namespace dockherd::config {

using std::chrono::milliseconds;

struct BeaconConfig {
  std::uint16_t port = default_beacon_port;
  /// Name or IPv4 address of the interface; empty: the one that bus.bind_address belongs to, or
  /// that of the default route.
  std::string interface;
  milliseconds interval{1'000};  ///< `announceInterval`.
};

struct GossipConfig {
  HostPort bind;                ///< An IPv4 address ("0.0.0.0" for all) and a port.
  std::vector<HostPort> seeds;  ///< Host names or IPv4 addresses. May include this agent itself.
};

struct BusConfig {
  /// IPv4 address of the mailbox, or its interface's name; empty: that of the beacon's interface,
  /// or of the interface of the default route. "0.0.0.0" listens on all; peers are then told the
  /// same address as when empty.
  std::string bind_address;
  std::uint16_t first_port = first_bus_port;  ///< The first free port in the range is taken.
  std::uint16_t last_port = 65'535;
  /// What peers are told to connect to instead of the bound address; empty: the bound address.
  std::string advertise;
};

struct AgentConfig : NodeOptions {
  std::string docker = "unix:///var/run/docker.sock";  ///< "unix:///PATH" or "tcp://HOST:PORT".
  /// `dockerTls`: files for calling the daemon by TLS, if it is on TCP.
  std::optional<trust::CertificateFiles> docker_tls;
  HostPort http{"127.0.0.1", default_http_port};  ///< An IP address to listen on.
  std::optional<trust::CertificateFiles> tls;     ///< `tls`: clients connect by TLS.
  std::uint16_t agents_port = 0;  ///< `agentsPort`: for other agents; 0 is the system's choice.
  BusConfig bus;
  std::optional<BeaconConfig> beacon;  ///< At least one of beacon and gossip is set.
  std::optional<GossipConfig> gossip;

  LogSettings log;
  bool insecure = false;                         ///< May listen beyond loopback, without keys.
  std::vector<std::filesystem::path> key_files;  ///< `key`: what `keys` are read from.
  trust::HerdKeys keys;
  std::optional<std::filesystem::path> users_file;  ///< `users`: who may call.
  http_api::LimitSettings limits;
  std::string socket;  ///< `socket`: a Unix socket for clients; empty: systemd's, if it passes one.
  std::optional<TunnelHosts> tunnel;  ///< `tunnel`: all traffic between hosts goes through it.
  std::optional<SettingsStore>
      herd_settings;  ///< As read at the start; nothing without `stateDirectory`.

  const NodeOptions& node_options() const { return *this; }

  bool docker_by_tls() const { return docker_tls && docker.starts_with("tcp://"); }

  /// Whether agents may talk to each other beyond loopback.
  bool networked() const { return insecure || !key_files.empty(); }

  /// Whether a port beyond loopback accepts callers without a key, a token or a certificate.
  bool lets_everybody_in() const {
    const bool asks = users_file || (tls && !tls->authority.empty());
    return insecure && (key_files.empty() || !asks);
  }

  /// What the user should be told once at start: ignored keys and the like.
  std::vector<std::string> notes;
};

}  // namespace dockherd::config
