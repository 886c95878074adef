#include "cli/health/exposure_diagnosis.hpp"

#include <algorithm>

#include "base/split.hpp"
#include "base/text.hpp"
#include "cli/containers/exposed_ports.hpp"
#include "cli/health/firewall_commands.hpp"
#include "cli/output/json_access.hpp"

namespace dockherd::cli {

namespace {

constexpr std::pair<const char*, const char*> traffic_in_words[] = {
    {"tunnel", "the packets of other hosts' networks"},
    {"agents", "the calls of other agents"},
    {"inside", "what comes out of the tunnel"},
    {"relay", "what hosts send each other by way of it"},
    {"names", "its containers' questions for names"},
    {"ports", "clients of other hosts' published ports"}};

/// Strangers knock at the ports between hosts, too, and a firewall is right to drop that.
bool has_trouble_between_hosts(const json& nodes) {
  return nodes.size() == 1 || std::ranges::any_of(nodes, [](const json& node) {
           return node.contains("networks_do_not_reach") || member(node, "state") == "lost" ||
                  member(node, "state") == "not answering";
         });
}

}  // namespace

Findings check_firewalls(const json& nodes) {
  Findings found;
  const bool has_trouble = has_trouble_between_hosts(nodes);
  for (const json& node : nodes) {
    if (member(member(node, "firewall"), "docker_rules_flushed") == true)
      found.push_back(
          {"firewall",
           Verdict::problem,
           "Docker's own firewall rules on " + text_member(node, "hostname") +
               " were flushed: its containers reach nothing outside, and their "
               "networks are open to each other",
           "Docker creates them only at its start, which restarts its containers unless "
           "it has live-restore:",
           {"systemctl restart docker"}});
    FirewallNeeds needs = firewall_needs_in(member(node, "firewall"));
    if (!has_trouble)
      std::erase_if(needs.kinds,
                    [](const auto& kind) { return kind == "tunnel" || kind == "agents"; });
    std::vector<std::string> dropped;
    for (const auto& [kind, words] : traffic_in_words) {
      if (needs.kinds.contains(kind)) dropped.emplace_back(words);
    }
    if (dropped.empty()) continue;
    const std::string program(halves_of(needs.program, ':').first);
    const bool may_be_meant = dropped.size() == 1 && needs.kinds.contains("ports");
    // A tunnel that carries only containers' networks uses IPv6 inside, which ufw may drop.
    const bool needs_ipv6 =
        program == "ufw" && needs.kinds.contains("inside") && member(node, "tunnel") != true;
    found.push_back(
        {"firewall", may_be_meant ? Verdict::warning : Verdict::problem,
         program + " on " + text_member(node, "hostname") + " drops " + join(dropped, ", and "),
         std::string(may_be_meant ? "Unless that is meant, let" : "Let") + " it in there" +
             (needs_ipv6 ? ", with IPV6=yes in /etc/default/ufw" : "") +
             (program == "ufw" || program == "firewalld"
                  ? ":"
                  : ", and add the same to the rules that it boots with:"),
         firewall_commands(needs)});
  }
  return found;
}

Findings check_exposure(const json& nodes, const json& containers) {
  Findings found;
  for (const ExposedPort& each : exposed_ports(nodes, containers)) {
    const std::string_view database = database_at(each.container_port);
    if (database.empty() || each.public_addresses.empty()) continue;
    found.push_back({"exposure", Verdict::warning,
                     each.container + " on " + each.host + " has the port of " +
                         std::string(database) + " on a public address: " + each.port + " at " +
                         shortened(join(each.public_addresses), 200),
                     "Containers in its network reach it without a published port. Else publish it "
                     "on 127.0.0.1, or, on a private "
                     "host, give it the label dockherd.expose=private."});
  }
  return found;
}

}  // namespace dockherd::cli
