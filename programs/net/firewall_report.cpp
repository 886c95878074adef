#include "programs/net/firewall_report.hpp"

#include <map>

#include "base/split.hpp"
#include "base/text.hpp"

namespace dockherd::net {

namespace {

struct CountedTraffic {
  std::string kind, hook, match;
};

std::vector<CountedTraffic> counted_traffic(const CountDropped& ports) {
  const std::string tunnel = '"' + std::string(tunnel_name) + '"',
                    transport = " meta l4proto { tcp, udp } th dport ";
  std::vector<CountedTraffic> all{
      {"tunnel", "input", "udp dport " + std::to_string(ports.network_port)},
      {"inside", "input", "iifname " + tunnel},
      {"relay", "forward", "iifname " + tunnel + " oifname " + tunnel},
      {"names", "input", "iifname \"br-*\"" + transport + std::to_string(names_port)},
      {"ports", "input",
       "ct status dnat" + transport + std::to_string(ports.ingress_port) + "-" +
           std::to_string(std::min(ports.ingress_port + usual_udp_ports - 1, 65'535))}};
  std::vector<std::string> numbers;
  numbers.reserve(ports.agent_ports.size());
  for (const std::uint16_t port : ports.agent_ports) numbers.push_back(std::to_string(port));
  if (!numbers.empty()) all.push_back({"agents", "input", "tcp dport { " + join(numbers) + " }"});
  return all;
}

/// Every packet between containers passes these chains, so it leaves them as early as it can. That
/// takes a rule of its own for VXLAN: its packets get no replies, and stay "new" for good.
std::string counting_chain(const std::vector<CountedTraffic>& all, const std::string& hook,
                           const std::string& side, int priority) {
  std::string chain = "  chain " + hook + "_" + side + " {\n    type filter hook " + hook +
                      " priority " + std::to_string(priority) + "; policy accept;\n" +
                      "    ct state != new accept\n";
  for (const CountedTraffic& each : all) {
    if (each.hook != hook) continue;
    chain += "    " + each.match + " counter name \"" + each.kind + "_" + side + "\"";
    chain += each.kind == "tunnel" ? " accept\n" : "\n";
  }
  return chain + "  }\n";
}

}  // namespace

/// nft reads the counters in this order. So a packet that passes meanwhile is never taken for a
/// dropped one.
std::string counting_chains(const CountDropped& ports) {
  const std::vector<CountedTraffic> all = counted_traffic(ports);
  std::string counters, chains;
  for (const auto& [side, priority] : {std::pair("before", -5), std::pair("after", 300)}) {
    for (const CountedTraffic& each : all)
      counters += "  counter " + each.kind + "_" + side + " { }\n";
    for (const char* hook : {"input", "forward"})
      chains += counting_chain(all, hook, side, priority);
  }
  return counters + chains;
}

std::vector<std::string> dropped_in(std::string_view counters) {
  std::map<std::string, std::int64_t> dropped;
  const auto words = split_at(counters, " \t\n");
  for (std::size_t i = 0; i + 4 < words.size(); ++i) {
    if (words[i] != "counter" || words[i + 3] != "packets") continue;
    const auto [kind, side] = halves_of(words[i + 1], '_');
    dropped[std::string(kind)] += (side == "before" ? 1 : -1) * digits_of(words[i + 4]);
  }
  std::vector<std::string> told;
  for (const auto& [kind, packets] : dropped) {
    if (packets > 0) told.push_back(kind + "=" + std::to_string(packets));
  }
  return told;
}

std::string firewall_in(std::string_view chains) {
  if (chains.find("table inet firewalld") != chains.npos) return "firewalld";
  if (chains.find("chain ufw-user-input") != chains.npos) return "ufw";
  std::string table, chain, found;
  std::map<std::string, std::string> by_hook;
  for (const std::string_view line : split_at(chains, "\n")) {
    const auto words = split_at(line, " \t");
    if (words.size() > 2 && words[0] == "table")
      table = std::string(words[1]) + ":" + std::string(words[2]);
    if (words.size() > 1 && words[0] == "chain") chain = words[1];
    // Chains in capitals are those of iptables.
    const bool is_foreign = words.size() > 3 && words[0] == "type" && words[1] == "filter" &&
                            table.find(":dockherd") == table.npos &&
                            table.find(":docker-") == table.npos && chain != "INPUT" &&
                            chain != "FORWARD";
    if (is_foreign && words[3] == "input" && found.empty()) found = table;
    if (is_foreign) by_hook.emplace(table + " " + std::string(words[3]), chain);
  }
  if (found.empty()) return "iptables";
  return "nftables:" + found + ":" + by_hook[found + " input"] + ":" + by_hook[found + " forward"];
}

bool has_dockers_rules(std::string_view chains) {
  return chains.find("chain DOCKER {") != chains.npos ||
         chains.find("table ip docker-bridges") != chains.npos;
}

}  // namespace dockherd::net
