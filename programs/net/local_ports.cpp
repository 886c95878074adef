#include "programs/net/local_ports.hpp"

#include <fmt/format.h>

#include "base/text.hpp"
#include "programs/net/flows.hpp"
#include "programs/net/programs.hpp"

namespace dockherd::net {

namespace {

constexpr const char* direct_mark = "0x2000";

/// Docker drops what is forwarded to a port that it has not published. Its chain comes after
/// DOCKER-USER, so the user's rules still hold. There is no such chain with its nftables backend.
bool accept_marked_connections() {
  const auto rule = [](const char* action) {
    return run_program({"iptables", "-w", action, "DOCKER", "-m", "connmark", "--mark",
                        fmt::format("{0}/{0}", direct_mark), "-j", "ACCEPT"})
        .has_value();
  };
  return rule("-C") || rule("-I");
}

std::string direct_rule(const LocalPort& local) {
  const GuardedPort& port = local.port;
  const std::string share =
      local.one_in == 1 ? "" : fmt::format(" numgen random mod {} 0", local.one_in);
  return fmt::format("    {} dport {}{} ct mark set ct mark or {} dnat to {}:{}\n",
                     port.is_udp ? "udp" : "tcp", port.published, share, direct_mark,
                     port.address.to_string(), port.port);
}

/// It comes after Docker's rules, and before the redirects. Docker would not let a container's
/// packet into another network, so those go through the proxy.
std::string direct_chain(const std::string& rules, const std::set<std::string>& uplinks) {
  if (rules.empty()) return "";
  std::string from_container = "    meta iifkind \"bridge\"";
  for (const std::string& name : uplinks) from_container += " iifname != \"" + name + "\"";
  return "  chain prerouting {\n    type nat hook prerouting priority -95; policy accept;\n" +
         from_container + " return\n    fib daddr type != local return\n" + rules + "  }\n";
}

/// It leaves a connection alone that the kernel only begins to track while it is open.
std::string unknown_client_chain(const SetLocalPorts& wanted) {
  if (wanted.ports.empty() || wanted.gateways.empty()) return "";
  std::set<std::string> gateways;
  for (const IpAddress& gateway : wanted.gateways) gateways.insert(gateway.to_string());
  std::map<bool, std::set<std::string>> targets;
  for (const auto& [port, by_daemon, one_in] : wanted.ports)
    targets[by_daemon].insert(fmt::format("{} . {} . {}", port.address.to_string(),
                                          port.is_udp ? "udp" : "tcp", port.port));
  std::string text =
      "  chain postrouting {\n    type nat hook postrouting priority 90; policy accept;\n"
      "    tcp flags & (syn | ack) != syn return\n";
  for (const auto& [by_daemon, ports] : targets)
    text += fmt::format(
        "    ip saddr {{ {} }} ip daddr . meta l4proto . th dport {{ {} }}{} snat to {}\n",
        join({gateways.begin(), gateways.end()}), join({ports.begin(), ports.end()}),
        by_daemon ? " fib saddr type != local" : "", unknown_client);
  return text + "  }\n";
}

}  // namespace

Result<bool> LocalPorts::set(SetLocalPorts wanted) {
  wanted_ = std::move(wanted);
  if (auto done = apply(); !done) return done.error();
  return is_accepted_.value_or(false);
}

void LocalPorts::follow_rules() {
  if (!std::exchange(is_accepted_, std::nullopt).has_value()) return;
  if (auto done = apply(); !done) complain_of(done.error().message);
}

Result<void> LocalPorts::apply() {
  if (!wanted_) return {};
  std::string rules;
  std::set<std::pair<std::uint16_t, IpAddress>> udp_targets;
  for (const LocalPort& each : wanted_->ports) {
    if (each.one_in == 0 || !redirects_.is_public(each.port.is_udp, each.port.published)) continue;
    if (!is_accepted_.has_value()) {
      is_accepted_ = accept_marked_connections();
      uplinks_ = links_.uplink_bridges();
    }
    if (!*is_accepted_) break;
    rules += direct_rule(each);
    if (each.port.is_udp) udp_targets.emplace(each.port.published, each.port.address);
  }
  const std::string table = direct_chain(rules, uplinks_) + unknown_client_chain(*wanted_);
  if (table == table_) return {};
  if (auto done = rules_.replace("ip dockherd_local_ports", table); !done) return done;
  table_ = table;
  std::set<std::uint16_t> lost;
  for (const auto& target : std::exchange(udp_targets_, udp_targets)) {
    if (!udp_targets.contains(target)) lost.insert(target.first);
  }
  return forget_udp_flows(lost);
}

}  // namespace dockherd::net
