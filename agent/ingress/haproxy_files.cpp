#include "agent/ingress/haproxy_files.hpp"

#include <unistd.h>

#include <algorithm>

#include "base/text.hpp"

namespace dockherd::agent {

namespace {

/// Divisible by most small numbers, so that all containers get the same number of turns.
constexpr std::size_t turns = 60;
constexpr long most_threads = 4;
constexpr const char* no_such_name =
    "  http-request return status 404 content-type text/plain string \"No container has this "
    "name.\\n\"";

std::string map_value_of(const IngressTarget& target) {
  const std::string proxy = target.proxy.empty() ? "" : "_" + target.proxy;
  return target.address + "_" + std::to_string(target.port) + proxy;
}

/// All that is written here is understood by HAProxy 2.4, which Ubuntu 22.04 has.
///
/// Connections last as long as client and container want: 24 days is the longest that HAProxy
/// knows.
std::string beginning(const HaproxySettings& settings, const std::string& name) {
  const long threads = std::clamp(sysconf(_SC_NPROCESSORS_ONLN), 1L, most_threads);
  return "global\n"
         "  stats socket " +
         settings.directory + "/" + name +
         ".sock mode 600 level admin expose-fd listeners\n"
         "  nbthread " +
         std::to_string(threads) +
         "\n"
         "  no numa-cpu-mapping\n"
         "  hard-stop-after 1h\n"
         "defaults\n"
         "  timeout connect 2s\n"
         "  timeout client 24d\n"
         "  timeout server 24d\n"
         "  option clitcpka\n"
         "  option srvtcpka\n";
}

std::string listen(const HaproxySettings& settings, std::uint16_t port,
                   const std::string& options = "") {
  const std::string bind =
      "  bind " + std::string(settings.has_ipv6 ? ":::" : "0.0.0.0:") + std::to_string(port);
  return bind + (settings.has_ipv6 ? " v4v6" : "") + options + "\n";
}

std::string backend_text(std::string_view kind, const std::string& name,
                         const WebSlots::Slots& slots, bool is_private = false) {
  std::string text = "backend " + WebSlots::backend(kind, name) + "\n";
  if (is_private) {
    const std::string subnets =
        join({std::begin(private_subnets), std::end(private_subnets)}, " ") + " ::1 fc00::/7";
    text += std::string(no_such_name) + " unless { src " + subnets + " } { dst " + subnets + " }\n";
  }
  for (std::size_t i = 0; i < slots.size(); ++i) {
    text += "  server s" + std::to_string(i + 1) + " ";
    text += slots[i] ? slots[i]->address + ":" + std::to_string(slots[i]->port) + "\n"
                     : "127.0.0.1:1 disabled\n";
  }
  return text;
}

/// Chooses the servers by host name and path, or by the path alone. The names in the map end with a
/// "/", so that "/shop" does not lead "/shopping" to itself.
std::string routing(const std::string& map) {
  const std::string look_up = ",map_beg(" + map + ")";
  return "  http-request disable-l7-retry unless METH_GET\n"
         "  http-request set-var(txn.path) path\n"
         "  http-request set-var(txn.any) str(),concat(,txn.path,/)\n"
         "  http-request set-var(txn.name) req.hdr(host),field(1,:),lower,concat(,txn.path,/)\n"
         "  http-request set-var(txn.to) var(txn.name)" +
         look_up +
         "\n"
         "  http-request set-var(txn.to) var(txn.any)" +
         look_up + " unless { var(txn.to) -m found }\n" + no_such_name +
         " unless { var(txn.to) -m found }\n"
         "  use_backend %[var(txn.to)]\n";
}

}  // namespace

std::map<std::string, std::string> port_map(const IngressPlan& plan) {
  std::map<std::string, std::string> map;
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

/// HAProxy sees the port that the client has used, as the kernel remembers it for what it
/// redirects. For IPv6 HAProxy does not ask the kernel.
std::string ports_config(const HaproxySettings& settings) {
  const std::string map = settings.directory + "/" + port_map_file;
  HaproxySettings ipv4 = settings;
  ipv4.has_ipv6 = false;
  return beginning(settings, "ports") +
         "frontend ports\n"
         "  mode tcp\n" +
         listen(ipv4, settings.ports_port) +
         "  tcp-request content set-var(sess.port) dst_port\n"
         "  tcp-request content set-var(sess.turn) rand(" +
         std::to_string(turns) +
         ")\n"
         "  tcp-request content set-var(sess.to) var(sess.port),map_str(" +
         map +
         ")\n"
         "  tcp-request content set-var(sess.to) var(sess.port),concat(.,sess.turn),map_str(" +
         map +
         ") unless { var(sess.to) -m found }\n"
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

/// A request whose container's host is gone is sent to another one after seconds: that host's
/// kernel does not answer either.
std::string web_config(const HaproxySettings& settings, const WebSlots& slots,
                       bool has_certificates, const std::set<std::string>& private_web) {
  const std::string secure =
      listen(settings, settings.secure_port,
             " ssl crt " + settings.directory + "/" + certificates_directory +
                 " ssl-min-ver TLSv1.2 alpn h2,http/1.1");
  std::string text = beginning(settings, "web") +
                     "  mode http\n"
                     "  timeout connect 1s\n"
                     "  timeout http-request 30s\n"
                     "  timeout http-keep-alive 1m\n"
                     "  timeout client 10m\n"
                     "  timeout server 1h\n"
                     "  timeout tunnel 24d\n"
                     "  retries 5\n"
                     "  srvtcpka-idle 3s\n"
                     "  srvtcpka-intvl 1s\n"
                     "  srvtcpka-cnt 3\n"
                     "  option redispatch 1\n"
                     "  retry-on conn-failure empty-response\n"
                     "frontend web\n"
                     "  option forwardfor\n" +
                     listen(settings, settings.web_port) + (has_certificates ? secure : "") +
                     "  http-request set-header X-Forwarded-Proto https if { ssl_fc }\n"
                     "  http-request set-header X-Forwarded-Proto http unless { ssl_fc }\n" +
                     routing(settings.directory + "/" + web_map_file) + "frontend own\n" +
                     listen(settings, settings.own_port) +
                     routing(settings.directory + "/" + own_map_file);
  for (const auto& [name, servers] : slots.web())
    text += backend_text("web", name, servers, private_web.contains(name));
  for (const auto& [name, servers] : slots.own_web()) text += backend_text("own", name, servers);
  return text;
}

std::string web_map(const std::map<std::string, WebSlots::Slots>& routes, std::string_view kind) {
  std::string text;
  for (const auto& [name, servers] : routes) {
    text += name + " " + WebSlots::backend(kind, name) + "\n";
  }
  return text;
}

}  // namespace dockherd::agent
