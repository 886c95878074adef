#include "agent/problems/network_problems.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "agent/problems/link_problems.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "config/hosts/firewall_commands.hpp"
#include "model/exposed_ports.hpp"
#include "trust/principal.hpp"

namespace dockherd::agent {

namespace {

constexpr std::pair<const char*, const char*> traffic_in_words[] = {
    {"tunnel", "container traffic from other hosts"},
    {"agents", "connections from other agents"},
    {"inside", "traffic from the tunnel"},
    {"relay", "traffic that it relays between other hosts"},
    {"names", "its containers' DNS queries"},
    {"ports", "clients of other hosts' published ports"}};

void check_host_networks(const HealthByHost& reports, const HostHealth& report, Survey& survey) {
  const std::string& host = report.hostname;
  const auto add = [&](const std::string& part, std::string cause, std::string remedy,
                       std::string command) {
    survey
        .add(make_problem(problem_kinds::network_failing, host + "/" + part, Severity::error,
                          std::move(cause), std::move(remedy), {std::move(command)}))
        .host = host;
  };
  if (!report.networks_error.empty())
    add("dockherd-net", "dockherd-net on " + host + " fails: " + report.networks_error,
        "Its log on that host may say more:", "journalctl -u dockherd-net -n 20");
  if (!report.names_error.empty())
    add("dockherd-proxy", "containers on " + host + " may not resolve names: " + report.names_error,
        "Start the proxy there:", "systemctl restart dockherd-proxy");
  for (const std::string& name : report.divided_networks)
    add(name,
        fmt::format("the network {} on {} is not connected to the one of that name on other hosts",
                    name, host),
        "It was created twice. To discard this copy, remove its containers on " + host +
            ", and run:",
        fmt::format("dockherd docker network rm {}/{}", host, name));
  for (const std::string& other : report.networks_do_not_reach) {
    const std::string pair = pair_of_hosts(host, other);
    if (!reports.contains(other)) continue;
    survey
        .add(make_problem(
            problem_kinds::network_failing, pair, Severity::error,
            fmt::format("containers on {} do not reach those on {}", host, other),
            "Unless a host's own firewall is listed too, a firewall between them, such as the "
            "provider's, blocks UDP port 7401 (networkPort)."))
        .caused_by = survey.find(problem_kinds::link_broken, pair);
  }
}

void check_served_ports(const HostHealth& report, Survey& survey) {
  if (report.ports_do_not_answer.empty()) return;
  const bool lacks_haproxy = report.ports_do_not_answer.contains("haproxy is not installed");
  survey
      .add(make_problem(
          problem_kinds::ports_not_served, report.hostname, Severity::warning,
          report.hostname +
              " does not answer on ports of other hosts' containers: " + report.ports_do_not_answer,
          lacks_haproxy ? "Install it there:" : "The proxy's log on that host may say more:",
          {lacks_haproxy ? "apt-get install haproxy" : "journalctl -u dockherd-proxy -n 20"}))
      .host = report.hostname;
}

std::vector<std::string> reported_by_any(const HealthByHost& reports,
                                         std::vector<std::string> HostHealth::* list) {
  std::set<std::string> all;
  for (const auto& [host, report] : reports)
    all.insert((report.*list).begin(), (report.*list).end());
  return {all.begin(), all.end()};
}

/// Strangers knock at the ports between hosts too, and a firewall is right to drop that. So these
/// drops count only if links are broken. They are a hint if a host is alone, or misses another.
void check_drops(const HostHealth& report, bool is_alone, bool has_broken_links, Survey& survey) {
  config::FirewallNeeds needs = config::firewall_needs_in(report.firewall);
  const auto is_between_hosts = [](const auto& kind) {
    return kind == "tunnel" || kind == "agents";
  };

  if (!is_alone && !has_broken_links && survey.any_outage().empty())
    std::erase_if(needs.kinds, is_between_hosts);
  std::vector<std::string> dropped;
  for (const auto& [kind, words] : traffic_in_words) {
    if (needs.kinds.contains(kind)) dropped.emplace_back(words);
  }
  if (dropped.empty()) return;
  const std::string program(halves_of(needs.program, ':').first);
  const bool may_be_meant = dropped.size() == 1 && needs.kinds.contains("ports");
  // A tunnel that carries only containers' networks uses IPv6 inside, which ufw may drop.
  const bool needs_ipv6 = program == "ufw" && needs.kinds.contains("inside") && !report.tunnel;
  Problem& problem = survey.add(make_problem(
      problem_kinds::firewall, report.hostname, may_be_meant ? Severity::hint : Severity::error,
      program + " on " + report.hostname + " drops " + join(dropped, ", and "),
      std::string(may_be_meant ? "Unless that is intended, let" : "Let") + " it in there" +
          (needs_ipv6 ? ", with IPV6=yes in /etc/default/ufw" : "") +
          (program == "ufw" || program == "firewalld"
               ? ":"
               : ", and add the same to the rules that it boots with:"),
      config::firewall_commands(needs)));
  problem.host = report.hostname;
  if (!has_broken_links && std::ranges::all_of(needs.kinds, is_between_hosts))
    problem.severity = Severity::hint;
}

}  // namespace

void check_networks(const HealthByHost& reports, Survey& survey) {
  std::vector<std::string> unlinked;
  for (const auto& [host, report] : reports) {
    if (!report.links_networks && report.networks_error.empty()) unlinked.push_back(host);
    check_host_networks(reports, report, survey);
    check_served_ports(report, survey);
  }
  if (unlinked.size() == reports.size()) return;
  if (const auto names = reported_by_any(reports, &HostHealth::networks_without_mtu);
      !names.empty())
    survey.add(make_problem(
        problem_kinds::network_failing, "MTU", Severity::warning,
        "long packets without \"don't fragment\" are lost between hosts in " + abridged_list(names),
        "An older version has created these networks. Remove them and create them again."));
  if (const auto doubled = reported_by_any(reports, &HostHealth::doubled_addresses);
      !doubled.empty())
    survey.add(make_problem(problem_kinds::network_failing, "addresses", Severity::error,
                            "several containers have the address " + join(doubled),
                            "Remove one of them, and recreate it."));
  if (!unlinked.empty())
    survey.add(make_problem(
        problem_kinds::network_failing, "dockherd-net", Severity::warning,
        "networks are host-local on " + abridged_list(unlinked) + ", which has no dockherd-net",
        "Start it there:", {"systemctl start dockherd-net.socket"}));
  survey.pass("networks", "they reach all hosts");
}

void check_firewalls(const HealthByHost& reports, Survey& survey) {
  const bool has_broken_links =
      !reported_by_any(reports, &HostHealth::networks_do_not_reach).empty();
  for (const auto& [host, report] : reports) {
    check_drops(report, reports.size() == 1, has_broken_links, survey);
    if (member_at(report.firewall, {"docker_rules_flushed"}) != true) continue;
    survey
        .add(make_problem(problem_kinds::firewall, host + "/docker", Severity::error,
                          "Docker's own firewall rules on " + host +
                              " were flushed: its containers reach nothing outside, and their "
                              "networks are open to each other",
                          "Docker creates them only at its start, which restarts its containers "
                          "unless it has live-restore:",
                          {"systemctl restart docker"}))
        .host = host;
  }
}

void check_exposure(const HealthByHost& reports, Survey& survey) {
  json nodes = json::array(), containers = json::array();
  for (const auto& [host, report] : reports) {
    for (const json& entry : report.databases) {
      if (entry.is_object()) containers.emplace_back(entry)["dockerInstance"] = host;
    }
  }
  if (containers.empty()) return;
  for (const auto& [host, report] : reports)
    nodes.push_back({{"hostname", host},
                     {"address", report.address},
                     {"endpoint", report.endpoint},
                     {"host_address", report.host_address},
                     {"expose", report.expose},
                     {"serves_ports", report.serves_ports}});
  for (const model::ExposedPort& each : model::exposed_ports(nodes, containers)) {
    const std::string_view database = model::database_at(each.container_port);
    if (database.empty() || each.public_addresses.empty()) continue;
    // A task's name begins with that of its service, and the rest changes with each deploy.
    Problem& problem = survey.add(make_problem(
        problem_kinds::public_database,
        each.port + " of " + each.container.substr(0, each.container.find('.')), Severity::warning,
        fmt::format("{} on {} has the port of {} on a public address: {} at {}", each.container,
                    each.host, database, each.port, abridged_list(each.public_addresses)),
        "Containers in its network reach it without a published port. Otherwise publish it on "
        "127.0.0.1, or, on a private host, give it the label dockherd.expose=private."));
    problem.host = each.host;
    problem.owner = each.owner;
  }
}

}  // namespace dockherd::agent
