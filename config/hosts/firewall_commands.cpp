#include "config/hosts/firewall_commands.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_path.hpp"
#include "base/split.hpp"
#include "programs/net/requests.hpp"

namespace dockherd::config {

namespace {

/// What comes in at `interface`, for these ports. An empty member allows any.
struct Opening {
  std::string protocol;
  std::int64_t first = 0, last = 0;
  std::string interface = {};  ///< "br-+" stands for all of Docker's bridges.
  bool is_forwarded = false;   ///< Back out of the same interface.

  std::string ports(const char* between) const {
    return first == last ? std::to_string(first) : fmt::format("{}{}{}", first, between, last);
  }
};

std::vector<Opening> openings_for(const FirewallNeeds& needs) {
  const std::string tunnel(net::tunnel_name);
  std::vector<Opening> all;
  const auto add = [&](const char* kind, Opening opening) {
    if (needs.kinds.contains(kind)) all.push_back(std::move(opening));
  };
  add("tunnel", {"udp", needs.network_port, needs.network_port});
  add("beacons", {"udp", default_beacon_port, default_beacon_port});
  for (const std::int64_t port : needs.agent_ports) add("agents", {"tcp", port, port});
  add("inside", {"", 0, 0, tunnel});
  add("relay", {"", 0, 0, tunnel, true});
  for (const char* protocol : {"udp", "tcp"})
    add("names", {protocol, net::names_port, net::names_port, "br-+"});
  add("ports", {"tcp", needs.ingress_port, needs.ingress_port + 2});
  add("ports", {"udp", needs.ingress_port,
                std::min<std::int64_t>(needs.ingress_port + net::usual_udp_ports - 1, 65'535)});
  return all;
}

std::string by_ufw(const Opening& each) {
  if (each.is_forwarded)
    return "ufw route allow in on " + each.interface + " out on " + each.interface;
  if (each.interface.empty()) return "ufw allow " + each.ports(":") + "/" + each.protocol;
  return "ufw allow in on " + each.interface +
         (each.protocol.empty() ? ""
                                : " to any port " + each.ports(":") + " proto " + each.protocol);
}

/// Empty for names: firewalld lets in what was redirected.
std::string by_firewalld(const Opening& each) {
  if (each.interface.empty())
    return "firewall-cmd --permanent --add-port=" + each.ports("-") + "/" + each.protocol;
  return each.protocol.empty() ? "firewall-cmd --permanent --zone=trusted --add-interface=" + each.interface : "";
}

std::string by_iptables(const Opening& each, const std::string& program) {
  return program + (each.is_forwarded ? " -I FORWARD -o " + each.interface : " -I INPUT") +
         (each.interface.empty() ? "" : " -i " + each.interface) +
         (each.protocol.empty() ? "" : " -p " + each.protocol + " --dport " + each.ports(":")) +
         " -j ACCEPT";
}

/// `place`: "nftables", family, table, the chain for input, and that for forwarding if there is
/// one.
std::string by_nftables(const Opening& each, const std::vector<std::string_view>& place) {
  const std::size_t chain = each.is_forwarded ? 4 : 3;
  if (place.size() <= chain) return "";
  std::string name = each.interface, rule;
  std::ranges::replace(name, '+', '*');
  if (!name.empty()) rule += " iifname \"" + name + "\"";
  if (each.is_forwarded) rule += " oifname \"" + name + "\"";
  if (!each.protocol.empty()) rule += " " + each.protocol + " dport " + each.ports("-");
  return fmt::format("nft 'insert rule {} {} {}{} accept'", place[1], place[2], place[chain], rule);
}

}  // namespace

FirewallNeeds firewall_needs_in(const json& report) {
  FirewallNeeds needs{find_text(report, "program"),
                      {},
                      static_cast<std::int64_t>(amount_at(report, {"network_port"})),
                      static_cast<std::int64_t>(amount_at(report, {"entry_port"}))};
  for (const json& kind : member_at(report, {"drops"})) {
    if (kind.is_string()) needs.kinds.insert(kind.get<std::string>());
  }
  for (const json& port : member_at(report, {"agent_ports"})) {
    if (port.is_number_integer()) needs.agent_ports.push_back(port.get<std::int64_t>());
  }
  return needs;
}

std::vector<std::string> firewall_commands(const FirewallNeeds& needs) {
  std::vector<std::string> commands;
  for (const Opening& each : openings_for(needs)) {
    std::string command =
        needs.program == "ufw"         ? by_ufw(each)
        : needs.program == "firewalld" ? by_firewalld(each)
        : needs.program.starts_with("nftables")
            ? by_nftables(each, split_at(needs.program, ":"))
            : by_iptables(each, needs.program == "ip6tables" ? "ip6tables" : "iptables");
    if (!command.empty() && !std::ranges::contains(commands, command))
      commands.push_back(std::move(command));
  }
  if (needs.program == "firewalld" && !commands.empty())
    commands.emplace_back("firewall-cmd --reload");
  return commands;
}

}  // namespace dockherd::config
