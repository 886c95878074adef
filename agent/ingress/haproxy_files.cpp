#include "agent/ingress/haproxy_files.hpp"

#include <unistd.h>

#include <algorithm>

#include "agent/ingress/local_targets.hpp"
#include "programs/net/requests.hpp"

namespace dockherd::agent {

namespace {

/// Divisible by most small numbers, so that all containers get the same number of turns.
constexpr std::size_t turns = 60;
constexpr long most_threads = 4;

std::string map_value_of(const IngressTarget& target) {
  const std::string proxy = target.proxy.empty() ? "" : "_" + target.proxy;
  return target.address + "_" + std::to_string(target.port) + proxy;
}

/// A semicolon would end the command.
std::string command_word(const std::string& text) {
  std::string word;
  for (const char letter : text) word += letter == ';' ? "\\;" : std::string(1, letter);
  return " " + word;
}

}  // namespace

HaproxyMap port_map(const IngressPlan& plan) {
  HaproxyMap map;
  for (const auto& [port, targets] : plan.ports) {
    if (port.is_udp) continue;
    const std::string key = std::to_string(port.port);
    if (targets.size() == 1) {
      map.emplace(key, map_value_of(targets.front()));
      continue;
    }
    for (std::size_t turn = 0; turn < turns; ++turn) {
      map.emplace(key + "." + std::to_string(turn), map_value_of(targets[turn % targets.size()]));
    }
  }
  return map;
}

HaproxyMap remote_port_map(const IngressPlan& plan) {
  HaproxyMap map;
  for (const auto& [port, targets] : remote_targets(plan)) {
    for (std::size_t turn = 0; !port.is_udp && turn < turns; ++turn)
      map.emplace(std::to_string(port.port) + "r" + std::to_string(turn),
                  map_value_of(targets[turn % targets.size()]));
  }
  return map;
}

/// HAProxy sees the port that the client has used, as the kernel remembers it for what it
/// redirects. For IPv6 HAProxy does not ask the kernel, and reads the port from the address.
///
/// Connections last as long as client and container want: 24 days is the longest that HAProxy
/// knows.
std::string ports_config(const HaproxySettings& settings) {
  const std::string map = settings.directory + "/" + port_map_file;
  return global_section(settings, "ports") +
         "defaults\n"
         "  timeout connect 2s\n"
         "  timeout client 24d\n"
         "  timeout server 24d\n"
         "  option clitcpka\n"
         "  option srvtcpka\n"
         "frontend ports\n"
         "  mode tcp\n" +
         bind_lines(settings, settings.ports_port) +
         "  tcp-request content set-var(sess.port) dst_port\n"
         "  tcp-request content set-var(sess.port) dst,bytes(14,2),hex,hex2i if { dst " +
         std::string(net::port_addresses) +
         "/112 }\n"
         "  tcp-request content set-var(sess.turn) rand(" +
         std::to_string(turns) +
         ")\n"
         "  tcp-request content set-var(sess.to) var(sess.port),map_str(" +
         map +
         ")\n"
         "  tcp-request content set-var(sess.to) var(sess.port),concat(.,sess.turn),map_str(" +
         map +
         ") unless { var(sess.to) -m found }\n"
         "  tcp-request content set-var(sess.remote) var(sess.port),concat(r,sess.turn),map_str(" +
         map +
         ")\n"
         "  tcp-request content set-var(sess.to) var(sess.remote) if { var(sess.remote) -m found } "
         "{ src 0.0.0.0/0 } !{ src_is_local }\n"
         "  tcp-request content reject unless { var(sess.to) -m found }\n"
         "  tcp-request content set-dst var(sess.to),field(1,_)\n"
         "  tcp-request content set-dst-port var(sess.to),field(2,_)\n"
         "  use_backend v1 if { var(sess.to),field(3,_) -m str v1 }\n"
         "  use_backend v2 if { var(sess.to),field(3,_) -m str v2 }\n"
         "  default_backend plain\n"
         "backend plain\n"
         "  mode tcp\n"
         "  server container 0.0.0.0:0\n"
         "backend v1\n"
         "  mode tcp\n"
         "  server container 0.0.0.0:0 send-proxy\n"
         "backend v2\n"
         "  mode tcp\n"
         "  server container 0.0.0.0:0 send-proxy-v2\n";
}

/// There is no hard-stop-after: a process that has been replaced goes on with its streams.
std::string global_section(const HaproxySettings& settings, const std::string& name) {
  const long threads = std::clamp(sysconf(_SC_NPROCESSORS_ONLN), 1L, most_threads);
  return "global\n  stats socket " + settings.directory + "/" + name +
         ".sock mode 600 level admin expose-fd listeners\n  nbthread " + std::to_string(threads) +
         "\n  no numa-cpu-mapping\n";
}

std::string bind_lines(const HaproxySettings& settings, std::uint16_t port,
                       const std::string& options) {
  const std::string number = std::to_string(port);
  return "  bind 0.0.0.0:" + number + options + "\n" +
         (settings.has_ipv6 ? "  bind :::" + number + " v6only" + options + "\n" : "");
}

std::string map_text(const HaproxyMap& map) {
  std::string text;
  for (const auto& [key, value] : map) text.append(key).append(" ").append(value).append("\n");
  return text;
}

MapChanges map_changes(const std::string& file, const HaproxyMap& before, const HaproxyMap& after) {
  MapChanges changes;
  for (const auto& [key, value] : after) {
    const auto known = before.find(key);
    if (known != before.end() && known->second == value) continue;
    changes.writes.push_back((known == before.end() ? "add map " : "set map ") + file +
                             command_word(key) + command_word(value));
  }
  for (const auto& [key, value] : before) {
    if (!after.contains(key)) changes.removals.push_back("del map " + file + command_word(key));
  }
  return changes;
}

}  // namespace dockherd::agent
