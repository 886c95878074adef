// `dockherd host upgrade`: gives the hosts a new package, one after the other.
#include <algorithm>

#include "base/text.hpp"
#include "cli/hosts/herd_hosts.hpp"
#include "cli/hosts/host_scripts.hpp"
#include "cli/hosts/package_source.hpp"
#include "cli/output/command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

struct Upgrade {
  Server server;
  Package package;
};

/// Where ssh reaches the hosts that the options name, or all of the herd.
Result<std::vector<std::string>> destinations_of(const HostOptions& options) {
  const auto contexts = read_contexts(contexts_path());
  if (!contexts) return contexts.error();
  const auto member =
      first_member_of(ssh_addresses_of(*contexts, context_name(options, *contexts)));
  const auto settings =
      member ? member->remote->ask_agent(json{{"action", "list-settings"}}) : member.error();
  if (!settings)
    return options.hosts.empty() ? settings.error()
                                 : Result<std::vector<std::string>>(options.hosts);
  const json& listed = cli::member(*settings, "hosts");
  std::vector<std::string> destinations;
  destinations.reserve(options.hosts.size());
  for (const std::string& host : options.hosts)
    destinations.push_back(listed.contains(host) ? text_member(listed[host], "ssh") : host);
  if (!options.hosts.empty()) return destinations;
  for (const json& entry : listed) destinations.push_back(text_member(entry, "ssh"));
  auto others = hosts_seen_by(*member->remote);
  if (others)
    std::erase_if(*others, [&listed](const std::string& name) { return listed.contains(name); });
  if (others && !others->empty())
    remark("these hosts were not added with host add; name them to upgrade them: " + join(*others));
  return destinations;
}

Result<bool> has_newer(const Server& server, const Package& package) {
  const auto said =
      server.remote->run("if dpkg --compare-versions " + shell_quoted(package.version) + " lt " +
                         shell_quoted(server.facts.package) + "; then echo newer; fi");
  if (!said) return said.error();
  return said->contains("newer");
}

/// An agent starts schedulable, and a host that was cordoned is to stay so.
Result<void> upgrade_one(const Upgrade& each) {
  const RemoteHost& remote = *each.server.remote;
  const std::string& name = each.server.facts.hostname;
  const auto nodes =
      remote.ask_agent(json{{"action", "list-nodes"}});  // Older agents have no socket.
  std::vector<std::string> hosts{name};
  bool is_schedulable = true;
  for (const json& node : nodes ? list_member(*nodes, "nodes") : json::array()) {
    if (text_member(node, "state").ends_with("the pool"))
      hosts.push_back(text_member(node, "hostname"));
    if (member(node, "hostname") == name) is_schedulable = member(node, "in_pool") != false;
  }
  print(name + ": installing\n");
  const auto bytes = each.package.bytes();
  const auto installed =
      bytes ? remote.run(install_script(each.package.file, false), *bytes) : bytes;
  if (!installed) return installed.error();
  if (!is_schedulable) remote.ask_agent(json{{"action", "unregister"}, {"hostname", name}});
  if (auto done = wait_until_it_sees(each.server, hosts); !done) return done;
  print(name + ": back in the herd with " + each.package.version + "\n");
  return {};
}

}  // namespace

int upgrade_hosts(const HostOptions& options) {
  const auto destinations = destinations_of(options);
  if (!destinations) return complain(destinations.error().message, exit_code::failed);
  std::vector<Upgrade> upgrades;
  int code = exit_code::done;
  for (const std::string& destination : *destinations) {
    auto server = Server::look_at(destination);
    if (server && server->facts.package.empty())
      server = Error(errc::declined,
                     destination + " has no dockherd: \"dockherd host add\" installs it");
    auto package =
        server ? find_package(options, server->facts.architecture, nullptr) : server.error();
    if (!package) {
      code = complain("left out: " + package.error().message, exit_code::failed);
      continue;
    }
    const bool is_due = server->facts.package != package->version;
    const auto is_refused =
        is_due && !options.allows_downgrade ? has_newer(*server, *package) : false;
    if (!is_refused) {
      code = complain("left out: " + is_refused.error().message, exit_code::failed);
      continue;
    }
    if (*is_refused)
      return complain(package->path + " is older than " + server->facts.package + ", which " +
                          server->facts.hostname +
                          " has: specify a newer one with --package, or add --allow-downgrade",
                      exit_code::failed);
    print(printable(server->facts.hostname + ": " +
                    (is_due ? server->facts.package + " to " : "has ") + package->version) +
          "\n");
    if (is_due) {
      upgrades.push_back({std::move(*server), std::move(*package)});
    } else if (auto works = wait_until_it_sees(*server, {server->facts.hostname}); !works) {
      return complain(
          works.error().message + ". No other host is upgraded until this version works there",
          exit_code::failed);
    }
  }
  if (upgrades.empty()) return code;
  if (const auto stop = ask_to_go_on(options)) return std::max(*stop, code);
  for (const Upgrade& each : upgrades) {
    if (auto done = upgrade_one(each); !done)
      return complain(done.error().message + ". The remaining hosts were not changed",
                      exit_code::failed);
  }
  return code;
}

}  // namespace dockherd::cli
