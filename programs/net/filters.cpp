#include "programs/net/filters.hpp"

#include "base/address.hpp"

namespace dockherd::net {

namespace {

std::string bridge_text(const IpAddress& address) {
  return address.to_string();
}

std::string bridge_text(std::uint16_t port) {
  return std::to_string(port);
}

std::string bridge_text(const std::string& bridge) {
  return '"' + bridge + '"';
}

template <typename Thing>
std::string joined(const std::vector<Thing>& things) {
  std::string text;
  for (const Thing& thing : things) text += (text.empty() ? "" : ", ") + bridge_text(thing);
  return text;
}

constexpr const char* input_chain =
    "  chain input {\n"
    "    type filter hook input priority -10; policy accept;\n";
constexpr const char* forward_chain =
    "  chain forward {\n"
    "    type filter hook forward priority -10; policy accept;\n";

/// Replaces all rules of dockherd's at once. Only sets keep what they have, if they are to.
Result<void> set_rules(NftTables& rules, Unnamed unnamed, const std::string& table) {
  const std::string empty =
      std::string("table inet dockherd {\n") + input_chain + "  }\n" + forward_chain + "  }\n}\n";
  const std::string before = unnamed == Unnamed::removed ? "delete table inet dockherd\n"
                                                         : "flush chain inet dockherd input\n"
                                                           "flush chain inet dockherd forward\n";
  return rules.change("inet dockherd", empty + before + "table inet dockherd {\n" + table + "}\n");
}

/// For one direction.
std::string rate_rules(const LimitRates& wanted, const char* hook, const char* side) {
  std::string limits, rules;
  int number = 0;
  for (const RateLimit& limit : wanted.limits) {
    const std::string name = hook + std::to_string(++number);
    limits += "  limit " + name + " { rate over " +
              std::to_string(std::uint64_t{limit.kilobits} * 125) + " bytes/second; }\n";
    for (const IpAddress& address : limit.addresses) {
      rules += std::string(address.is_v4() ? "    ip " : "    ip6 ") + side + " " +
               bridge_text(address) + " limit name " + bridge_text(name) + " drop\n";
    }
  }
  return limits + "  chain " + hook + " {\n    type filter hook " + hook + " priority -200;\n" +
         rules + "  }\n";
}

}  // namespace

Result<void> take_only_from(NftTables& rules, const TakeOnlyFrom& wanted) {
  const std::string port = std::to_string(wanted.port);
  const std::string hosts = joined(wanted.hosts);
  std::string table = "  set hosts {\n    type ipv4_addr\n";
  if (!hosts.empty()) table += "    elements = { " + hosts + " }\n";
  table += "  }\n";
  table += input_chain;
  table += "    udp dport " + port + " ip saddr != @hosts drop\n";
  table += "    meta nfproto ipv6 udp dport " + port + " drop\n  }\n";
  table += forward_chain;
  table += "    udp dport " + port + " ip daddr @hosts drop\n  }\n";
  return set_rules(rules, wanted.unnamed, table);
}

Result<void> take_only_from_tunnel(NftTables& rules, std::uint16_t port) {
  const std::string from = "    iifname \"" + std::string(tunnel_name) + "\" ";
  const std::string not_from = "    iifname != \"" + std::string(tunnel_name) + "\" ";
  const std::string number = std::to_string(port);
  std::string table = input_chain;
  table += not_from + "udp dport " + number + " drop\n";
  table += from + "udp dport != " + number + " drop\n";
  table += from + "meta l4proto != { udp, 58 } drop\n  }\n";
  table += forward_chain;
  table += from + "drop\n    oifname \"" + std::string(tunnel_name) + "\" drop\n  }\n";
  return set_rules(rules, Unnamed::removed, table);
}

Result<void> close_to_bridges(NftTables& rules, const CloseToBridges& wanted) {
  std::string text;
  if (!wanted.bridges.empty() && !wanted.ports.empty()) {
    const std::string refused = "    iifname { " + joined(wanted.bridges) + " } tcp dport { " +
                                joined(wanted.ports) + " } ";
    const std::string hosts = joined(wanted.hosts);

    text += input_chain + refused + "reject with tcp reset\n  }\n" + forward_chain;
    if (!hosts.empty()) text += refused + "ip daddr { " + hosts + " } reject with tcp reset\n";
    text += "  }\n";
  }
  return rules.replace("inet dockherd_users", text);
}

Result<void> limit_rates(NftTables& rules, const LimitRates& wanted) {
  std::string text;
  if (!wanted.limits.empty())
    text += rate_rules(wanted, "prerouting", "saddr") + rate_rules(wanted, "postrouting", "daddr");
  return rules.replace("bridge dockherd_rates", text);
}

Result<void> keep_containers_out_of_mesh(NftTables& rules, std::uint16_t vxlan_port) {
  const std::string tunnel = bridge_text(std::string(tunnel_name));
  std::string table = input_chain;
  table += "    iifname != " + tunnel + " udp dport " + std::to_string(vxlan_port) + " drop\n";
  table += "    iifname != { \"lo\", " + tunnel + " } ip daddr " + std::string(tunnel_subnet) +
           " drop\n  }\n";
  table += forward_chain;
  table += "    iifname " + tunnel + " oifname " + tunnel + " accept\n";
  table += "    iifname " + tunnel + " ct status dnat accept\n";
  table += "    oifname " + tunnel + " ct direction reply accept\n";
  table += "    iifname " + tunnel + " drop\n    oifname " + tunnel + " drop\n  }\n";
  return rules.replace("inet dockherd", table);
}

}  // namespace dockherd::net
