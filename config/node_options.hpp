// How an agent behaves in its herd: each setting with its default, once. Plain values.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "base/address.hpp"
#include "bus/event_bus.hpp"
#include "config/hosts/default_ports.hpp"
#include "config/rebalancing.hpp"
#include "engine_api/herd/node_view.hpp"
#include "placement/hours.hpp"
#include "placement/offer.hpp"
#include "placement/scheduler.hpp"

namespace dockherd::config {

inline constexpr std::string_view lets_encrypt = "https://acme-v02.api.letsencrypt.org/directory";

inline constexpr std::size_t max_public_addresses = 16;

/// How the herd gets certificates.
struct AcmeOptions {
  std::string email;                    ///< `acmeEmail`; empty: it orders none.
  std::string directory{lets_encrypt};  ///< `acmeDirectory`
  std::filesystem::path authority;      ///< `acmeCa`: who has signed that server's certificate.
  std::string dns_provider;             ///< `acmeDns`: by lego's name for it.
  std::string dns_resolver;             ///< `acmeDnsResolver`
  bool checks_dns = true;               ///< `acmeDnsCheck`
  std::string lego_image;               ///< `legoImage`; empty: the host's own lego is used.
};

/// In backticks: the key of conf.json or of the cluster file.
struct NodeOptions {
  std::string hostname;                           ///< `hostname`
  std::string herd = "herd";                      ///< `herd`: agents of other herds are not seen.
  std::string cluster_address = "deblox.docker";  ///< `clusterAddress`: group of all agents.
  std::filesystem::path templates = "templates";  ///< `templates`

  std::chrono::milliseconds relist_interval{10'000};        ///< `trackingServiceInterval`
  std::chrono::milliseconds task_timeout{2'500};            ///< `taskTimeout`
  std::chrono::milliseconds new_container_timeout{20'000};  ///< `newContainerTimeout`
  std::chrono::milliseconds pull_timeout{600'000};          ///< `pullTimeout`
  bus::LivenessSettings liveness;                           ///< `liveness`

  placement::Strategy strategy = placement::Strategy::spread;  ///< `strategy`
  /// `overcommitPercent`: how much more than it has a host may reserve, as a fraction.
  double overcommit = 0.05;
  std::chrono::milliseconds reschedule_after{2'000};  ///< `rescheduleAfter`: after a host is lost.
  /// `networkPort`: UDP, between the hosts' networks.
  std::uint16_t network_port = default_network_port;
  std::string network_socket = "/run/dockherd-net.sock";  ///< `networkSocket`: dockherd-net's.
  std::string proxy_socket = "/run/dockherd-proxy.sock";  ///< `proxySocket`
  bool has_private_ports = false;                         ///< `expose` is "private".
  /// `entryPort`: the first of four for all hosts' ports; 0: none.
  std::uint16_t ingress_port = default_ingress_port;
  std::filesystem::path web_certificates;  ///< `httpCertificates`: a folder.
  /// `trustedProxies`: subnets. Nothing: clients' X-Forwarded-* are passed on, but not believed.
  std::optional<std::vector<std::string>> trusted_proxies;
  bool has_strict_deploys = false;            ///< `strictDeploys`
  bool has_access_log = false;                ///< `httpAccessLog`
  std::string address_hook;                   ///< `addressHook`: a program.
  std::vector<std::string> public_addresses;  ///< `publicAddresses`; empty: the host's address.
  AcmeOptions acme;
  HostPort api_name;  ///< `apiName`: where the API is served with a certificate of the herd's.
  bool remove_superseded = false;  ///< `superseded` is "remove", not "stop".
  engine_api::NameStyle name_style = engine_api::NameStyle::node_prefixed;  ///< `plainNames`

  Resources offer;         ///< `offer`
  std::string host_owner;  ///< `offer.owner`: a user who may switch this host off and on.
  placement::Hours hours;  ///< `offer.hours`
  Rebalancing rebalance;   ///< `rebalance`
  std::chrono::milliseconds rebalance_interval{0};          ///< `rebalance.interval`; 0: never.
  placement::Remedy unhealthy = placement::Remedy::ignore;  ///< `unhealthy`
  std::chrono::milliseconds disk_interval{30'000};          ///< `diskInterval`
  std::chrono::milliseconds history_interval{60'000};       ///< `historyInterval`
  std::chrono::milliseconds drain_on_stop{0};               ///< `drainOnStop`: for so long at most.

  std::optional<std::int64_t> task_slots;             ///< `taskSlots`; nothing: as many as CPUs.
  std::chrono::milliseconds lost_task_after{60'000};  ///< `lostTaskAfter`
  std::chrono::milliseconds cluster_idle{0};          ///< `clusterIdle`; 0: never.
  std::chrono::milliseconds cluster_expire{0};        ///< `clusterExpire`; 0: never.
  std::string shared_files;                           ///< `sharedFiles`: "SERVER:/PATH" or "/PATH".
  std::string workspace_domain = "localhost";         ///< `workspaceDomain`
  std::string webhook;                                ///< `webhook`: a URL.
};

}  // namespace dockherd::config
