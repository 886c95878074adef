#include "cli/hosts/join_plan.hpp"

#include <algorithm>

#include "base/address.hpp"
#include "base/text.hpp"
#include "cli/containers/container_rows.hpp"
#include "cli/hosts/host_scripts.hpp"
#include "cli/output/json_access.hpp"
#include "config/hosts/default_ports.hpp"
#include "config/hosts/group_word.hpp"
#include "config/hosts/tunnel_hosts.hpp"
#include "model/exposed_ports.hpp"

namespace dockherd::cli {

namespace {

/// A member's, without what is about that one host.
std::string conf_for(const HerdFacts& herd, const Newcomer& host) {
  json conf = herd.conf;
  for (const char* key : {"offer", "expose", "docker", "dockerHost", "dockerPort", "dockerTls",
                          "restServicePort", "insecure"})
    conf.erase(key);
  conf["http"] = (herd.serves_clients() ? "0.0.0.0:" : "127.0.0.1:") + host.facts.http_port;
  conf["hostname"] = host.facts.hostname;
  if (host.has_private_ports) conf["expose"] = "private";
  return conf.dump(2, ' ', false, json::error_handler_t::replace);
}

std::string why_not(const HerdFacts& herd, const Newcomer& host) {
  const HostFacts& facts = host.facts;
  if (facts.architecture.empty())
    return "it needs dpkg and systemd, and has " + facts.system +
           "; the tarball is for other systems";
  if (facts.has_docker_snap)
    return "its Docker is a snap, which the agent cannot use: install docker.io or docker-ce in "
           "its place";
  if (!facts.fault.empty()) return "its agent's configuration is broken: " + facts.fault;
  if (facts.key.empty() && herd.key_file.contains('/'))
    return "the herd's key is not in /etc/dockherd, from where it would be copied";
  if (!facts.key.empty() && facts.key != herd.key)
    return "it has the key of another herd; run \"apt-get purge dockherd\" there to leave that "
           "herd";
  if (!config::is_group_word(facts.hostname))
    return "its name must be " + std::string(config::group_word_rule) + ": set a name with --name";
  if (!host.address.empty() && !config::is_outside_address(host.address))
    return "--address must be an IP address that other hosts can reach";
  if (facts.http_port.empty()) return "its ports 8080 to 8099 are all in use";
  if (!facts.key.empty() && host.has_private_ports)
    return R"(it is in the herd already: put "expose": "private" into its conf.json)";
  const bool is_in_use = std::ranges::any_of(herd.nodes, [&facts](const json& node) {
    return member(node, "hostname") == facts.hostname && member(node, "state") != "lost";
  });
  // A listed host with this address was set up again, or an earlier try was cut off.
  const bool is_anothers =
      herd.hosts.contains(facts.hostname) && member(herd.hosts[facts.hostname], "ssh") != host.ssh;
  if (facts.key.empty() && (is_in_use || is_anothers))
    return "the herd has another host " + facts.hostname + ": choose another name with --name";
  if (facts.has_records && facts.package.empty() && !herd.key.empty() &&
      !herd.hosts.contains(facts.hostname))
    return "it still has the records of an earlier herd, whose services would start in this one. "
           "To bring them along, install the package there first. To delete them, run there: "
           "docker volume rm $(docker volume ls -q -f "
           "name=dockherd-card-)";
  return "";
}

}  // namespace

bool HerdFacts::serves_clients() const {
  const auto listen = parse_listen_address(text_member(conf, "http"), IpVersion::any);
  return listen && listen->address && !is_loopback(*listen->address) && conf.contains("tls") &&
         (conf.contains("users") || conf["tls"].contains("client_ca"));
}

std::string address_for(const HostFacts& facts, const std::string& reached_at) {
  if (is_public_address(facts.address)) return facts.address;
  return config::is_outside_address(reached_at) ? reached_at : facts.address;
}

Result<JoinSteps> plan_join(const HerdFacts& herd, const Newcomer& host) {
  if (const std::string why = why_not(herd, host); !why.empty())
    return Error(errc::declined, host.ssh + " cannot join: " + why);
  const HostFacts& facts = host.facts;
  JoinSteps steps;
  steps.installs_docker = !facts.has_docker;
  steps.installs_package = facts.package.empty() || !facts.has_socket;
  steps.gets_files = facts.key.empty();
  steps.entry = {{"address", host.address}, {"ssh", host.ssh}};
  // Another admin may reach it by another name, and that is no change.
  const json& listed = member(herd.hosts, facts.hostname);
  steps.is_listed = listed.is_object() && (member(listed, "address") == host.address ||
                                           (!host.has_given_address && !steps.gets_files));
  const auto port_or = [&herd](const char* key, std::int64_t otherwise) {
    const json& set = herd.settings.contains(key) ? herd.settings : herd.conf;
    return set.contains(key) ? static_cast<std::int64_t>(number_member(set, key)) : otherwise;
  };
  if (!facts.was_opened)
    steps.firewall = opening_commands(facts, herd.in_tunnel, herd.serves_clients(),
                                      port_or("networkPort", config::default_network_port),
                                      port_or("entryPort", config::default_ingress_port));
  steps.conf = conf_for(herd, host);
  return steps;
}

std::vector<std::string> newly_public(const HerdFacts& herd, const std::vector<Newcomer>& hosts) {
  std::vector<std::string> sentences, new_addresses;
  for (const Newcomer& host : hosts) {
    if (host.facts.key.empty() && is_public_address(host.address))
      new_addresses.push_back(host.address);
  }
  for (const model::ExposedPort& port : model::exposed_ports(herd.nodes, herd.containers)) {
    if (port.is_of_all_hosts() && !new_addresses.empty())
      sentences.push_back(port.port + " of " + port.container + " on " + port.host + ", at " +
                          join(new_addresses));
  }
  std::vector<std::string> all_addresses = new_addresses;
  for (const auto& [name, address] : model::addresses_in(herd.nodes)) {
    if (is_public_address(address)) all_addresses.push_back(address);
  }
  for (const Newcomer& host : hosts) {
    std::vector<std::string> others = all_addresses;
    std::erase(others, host.address);
    if (!host.facts.key.empty() || host.has_private_ports || others.empty()) continue;
    for (const std::string& port : host.facts.ports)
      sentences.push_back(port + " on " + host.facts.hostname + ", at " +
                          shortened(join(others), 200));
  }
  return sentences;
}

}  // namespace dockherd::cli
