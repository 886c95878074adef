#include "config/cluster_file.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/json_reader.hpp"
#include "base/split.hpp"
#include "base/text_file.hpp"
#include "base/yaml/yaml_reader.hpp"
#include "config/agent_config.hpp"
#include "config/conf_file.hpp"

namespace dockherd::config {

namespace {

constexpr std::size_t cluster_bytes = 1u << 20;
constexpr std::size_t seeds_limit = 1'024;
constexpr std::size_t interface_bytes = 15;  // IFNAMSIZ with its ending zero is 16.

bool is_interface_name(const std::string& name) {
  return !name.empty() && name.size() <= interface_bytes && name.find_first_of("/: ") == name.npos;
}

void read_beacon(const YamlReader& discovery, ClusterFile& cluster) {
  const YamlReader beacon = discovery.mapping("beacon", {"enabled", "port", "interface"});
  cluster.beacon = beacon.boolean("enabled").value_or(!cluster.gossip || discovery.has("beacon"));
  if (const auto port = beacon.integer("port", 1, 65'535))
    cluster.beacon_port = static_cast<std::uint16_t>(*port);
  const auto& name = cluster.beacon_interface = beacon.string("interface");
  beacon.expect(
      !name || (name != "*" && (parse_ip(*name, IpVersion::four) || is_interface_name(*name))),
      "interface", "the name or IPv4 address of one interface");
}

/// `key` lists seeds: hosts whose gossip port listens.
void read_seeds(const YamlReader& reader, std::string_view key, ClusterFile& cluster) {
  for (const std::string& text : reader.strings(key, seeds_limit)) {
    const auto seed = parse_host_port(text, default_gossip_port);
    reader.expect(seed.has_value(), key, R"(a list of "HOST" or "HOST:PORT")",
                  " with " + quote_json(text));
    if (seed && !std::ranges::contains(cluster.seeds, *seed)) cluster.seeds.push_back(*seed);
  }
}

/// Member lists from DockerMod have Hazelcast's ports, 5701 and up, where no agent listens unless
/// told so. Replaces them by the gossip port.
void replace_ports_of_hazelcast(ClusterFile& cluster) {
  constexpr std::uint16_t first = 5'701, last = 5'799;
  const std::uint16_t own = cluster.gossip_bind
                                ? cluster.gossip_bind->port.value_or(default_gossip_port)
                                : default_gossip_port;
  for (std::size_t i = cluster.seeds.size() - cluster.members; i < cluster.seeds.size(); ++i) {
    std::uint16_t& port = cluster.seeds[i].port;
    if (port >= first && port <= last && (own < first || own > last)) port = own;
  }
}

void read_gossip(const YamlReader& top, const YamlReader& discovery, ClusterFile& cluster) {
  const YamlReader gossip = discovery.mapping("gossip", {"enabled", "bind", "seeds"});
  cluster.gossip =
      gossip.boolean("enabled").value_or(discovery.has("gossip") || top.has("members"));
  if (const auto bind = gossip.string("bind")) {
    cluster.gossip_bind = parse_listen_address(*bind, IpVersion::four);
    gossip.expect(cluster.gossip_bind.has_value(), "bind",
                  R"("tcp://ADDRESS:PORT", "ADDRESS:PORT" or ":PORT" with an IPv4 address or "*")");
  }
  read_seeds(gossip, "seeds", cluster);
  const std::size_t before = cluster.seeds.size();
  read_seeds(top, "members", cluster);
  cluster.members = cluster.seeds.size() - before;
  replace_ports_of_hazelcast(cluster);
}

void read_discovery(const YamlReader& top, ClusterFile& cluster) {
  const YamlReader discovery = top.mapping("discovery", {"beacon", "gossip"});
  read_gossip(top, discovery, cluster);
  read_beacon(discovery, cluster);
  if (!cluster.beacon && !cluster.gossip)
    top.refuse("discovery",
               "the beacon is off and gossip is not on, so no other host would be found");
}

void read_bus(const YamlReader& top, ClusterFile& cluster) {
  const YamlReader bus = top.mapping("bus", {"bind", "ports", "advertise"});
  if (const auto bind = bus.string("bind")) {
    cluster.bus_bind = parse_ip(*bind, IpVersion::four);
    const bool is_name =
        is_interface_name(*bind) && bind->find_first_not_of("0123456789.") != bind->npos;
    if (!cluster.bus_bind && is_name) cluster.bus_bind = *bind;
    bus.expect(cluster.bus_bind.has_value(), "bind",
               R"(an IPv4 address, an interface's name or "*")");
  }
  if (const auto ports = bus.string("ports")) {
    const auto [first, last] = halves_of(*ports, '-', *ports);
    cluster.first_port = parse_port(first);
    cluster.last_port = parse_port(last);
    bus.expect(cluster.first_port && cluster.first_port <= cluster.last_port, "ports",
               R"("FIRST-LAST" or one port, from 1 to 65535)");
  }
  if (const auto advertise = bus.string("advertise")) {
    cluster.advertise = parse_ip(*advertise, IpVersion::four);
    bus.expect(cluster.advertise && cluster.advertise != "0.0.0.0", "advertise",
               "an IPv4 address that other hosts can reach");
  }
}

/// Each host is "NAME=ADDRESS", or "NAME" when it only calls out.
void read_tunnel(const YamlReader& top, ClusterFile& cluster) {
  const YamlReader tunnel = top.mapping("tunnel", {"enabled", "hosts"});
  const bool enabled = tunnel.boolean("enabled").value_or(top.has("tunnel"));
  TunnelHosts hosts;
  for (const std::string& text : tunnel.strings("hosts", most_tunnel_hosts)) {
    const auto [name, address] = halves_of(text, '=');
    const bool is_one =
        is_group_word(name) && (address.empty() || is_outside_address(std::string(address)));
    tunnel.expect(is_one && hosts.emplace(name, address).second, "hosts",
                  R"(a list of "NAME=IP-ADDRESS" or "NAME", each name once)",
                  " with " + quote_json(text));
  }
  if (auto checked = check_tunnel_hosts(hosts); !checked)
    tunnel.refuse("hosts", checked.error().message);
  if (enabled) cluster.tunnel = std::move(hosts);
}

std::string milliseconds_text(Duration duration) {
  return std::to_string(std::chrono::duration_cast<std::chrono::milliseconds>(duration).count());
}

/// The error for a `low_key` that exceeds `high_key`. It names the one that the file sets, or
/// `low_key` when the file sets both.
void out_of_order(const YamlReader& reader, const std::string& low_key, Duration low,
                  const std::string& relation, const std::string& high_key, Duration high) {
  if (reader.has(low_key) || !reader.has(high_key))
    return reader.expect(false, low_key,
                         relation + " " + high_key + " (" + milliseconds_text(high) + ")");
  const std::string inverse = relation == "at most" ? "at least " : "more than ";
  reader.expect(false, high_key, inverse + low_key + " (" + milliseconds_text(low) + ")");
}

void read_liveness(const YamlReader& top, bus::LivenessSettings& liveness) {
  const YamlReader reader =
      top.mapping("liveness", {"probe_period_ms", "probe_timeout_ms", "suspicion_ms",
                               "indirect_probes", "evasive_ms", "expired_ms"});
  const auto read = [&reader](const char* key, std::int64_t low, std::int64_t high,
                              Duration& into) {
    if (const auto time = reader.integer(key, low, high)) into = std::chrono::milliseconds(*time);
  };
  read("probe_period_ms", 50, 60'000, liveness.probe_period);
  read("probe_timeout_ms", 10, 60'000, liveness.probe_timeout);
  read("suspicion_ms", 50, 600'000, liveness.suspicion);
  liveness.is_suspicion_configured = reader.integer("suspicion_ms", 50, 600'000).has_value();
  read("evasive_ms", 100, 3'600'000, liveness.evasive);
  read("expired_ms", 200, 86'400'000, liveness.expired);
  if (const auto indirect = reader.integer("indirect_probes", 0, 16))
    liveness.indirect_probes = static_cast<std::size_t>(*indirect);
  // A probe is answered, relayed or missed before the next begins.
  if (liveness.probe_timeout > liveness.probe_period)
    out_of_order(reader, "probe_timeout_ms", liveness.probe_timeout, "at most", "probe_period_ms",
                 liveness.probe_period);
  // A peer is asked after the evasive time; it needs time left to answer.
  if (liveness.evasive >= liveness.expired)
    out_of_order(reader, "evasive_ms", liveness.evasive, "less than", "expired_ms",
                 liveness.expired);
}

Result<ClusterFile> read_cluster_document(const YAML::Node& node, const std::string& file) {
  Result<void> outcome;
  const YamlReader top(node, file, "",
                       {"herd", "strategy", "discovery", "members", "bus", "tunnel", "liveness"},
                       outcome);
  ClusterFile cluster;
  cluster.file = file;
  cluster.herd = top.string("herd");
  top.expect(!cluster.herd || is_group_word(*cluster.herd), "herd", group_word_rule);
  const std::string strategy = top.string("strategy").value_or("spread");
  top.expect(strategy == "spread" || strategy == "binpack", "strategy", R"("spread" or "binpack")");
  if (strategy == "binpack") cluster.strategy = placement::Strategy::binpack;
  read_discovery(top, cluster);
  read_bus(top, cluster);
  read_tunnel(top, cluster);
  read_liveness(top, cluster.liveness);
  if (!outcome) return outcome.error();
  return cluster;
}

}  // namespace

Result<ClusterFile> parse_cluster_file(std::string_view text, const std::string& file) {
  auto document = parse_yaml(text, file);
  if (!document) return document.error();
  try {
    return read_cluster_document(document->root, file);
  } catch (const YAML::Exception& error) {
    // YamlReader checks types first; this is for other errors that yaml-cpp finds.
    return Error(errc::bad_config, file + ": " + error.what());
  }
}

Result<ClusterFile> read_cluster_file(const std::filesystem::path& file) {
  auto text = read_text_file(file, cluster_bytes);
  if (!text) return Error(errc::bad_config, text.error().message);
  return parse_cluster_file(*text, file.string());
}

}  // namespace dockherd::config
