// `dockherd host add`: looks at the servers, shows the plan, and carries it out host by host.
#include <algorithm>
#include <set>

#include "base/address.hpp"
#include "base/commented_json.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "cli/hosts/host_scripts.hpp"
#include "cli/hosts/join_plan.hpp"
#include "cli/hosts/own_contexts.hpp"
#include "cli/hosts/package_source.hpp"
#include "cli/output/command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

struct Joining {
  Server server;
  Newcomer host;
  JoinSteps steps = {};
  std::optional<Package> package = {};
};

Result<HerdFacts> herd_facts_of(const Server& member) {
  const RemoteHost& remote = *member.remote;
  if (!member.facts.has_socket)
    return Error(errc::declined, member.facts.hostname + " has dockherd " + member.facts.package +
                                     ": first run dockherd host upgrade " +
                                     remote.destination().url());
  const auto text = remote.run("cat /etc/dockherd/conf.json");
  const auto conf = text ? parse_commented_json(*text) : text.error();
  const auto settings = conf ? remote.ask_agent(json{{"action", "list-settings"}}) : conf;
  const auto nodes = settings ? remote.ask_agent(json{{"action", "list-nodes"}}) : settings;
  const auto containers =
      nodes
          ? remote.ask_agent(json{{"action", "list-containers"}, {"all", true}, {"shape", "flat"}})
          : nodes;
  if (!containers) return containers.error();
  HerdFacts herd{member.facts.key,
                 *conf,
                 false,
                 cli::member(*settings, "hosts"),
                 cli::member(*settings, "settings"),
                 list_member(*nodes, "nodes"),
                 list_member(cli::member(*containers, "Response"), "Body")};
  constexpr std::string_view folder = "/etc/dockherd/";
  herd.key_file =
      member.facts.key_file.substr(member.facts.key_file.starts_with(folder) ? folder.size() : 0);
  herd.in_tunnel =
      std::ranges::any_of(herd.nodes, [](const json& node) { return node.contains("tunnel"); });
  return herd;
}

/// An agent reads its public address from the list when it starts.
Result<void> learn_address(const RemoteHost& host) {
  const auto restarted = host.run("systemctl restart dockherd");
  return restarted ? Result<void>() : restarted.error();
}

class HostAdder {
 public:
  HostAdder(const HostOptions& options, const Contexts& contexts)
      : options_(options), contexts_(contexts), context_(context_name(options, contexts)) {}

  Result<void> plan();
  /// False when there is nothing to do.
  bool show_plan() const;
  Result<void> carry_out();

 private:
  Result<void> look_at_hosts();
  Result<void> find_herd();
  Result<void> prepare(const Joining& each) const;
  Result<void> join_herd(const Joining& each);
  Result<void> check(const Joining& each);

  const HostOptions& options_;
  const Contexts& contexts_;
  std::string context_;
  std::vector<Joining> hosts_;
  std::optional<Server> context_member_;
  const Server* member_ = nullptr;  // Null until there is a herd.
  HerdFacts herd_;
};

Result<void> HostAdder::look_at_hosts() {
  std::set<std::string> names;
  for (const std::string& destination : options_.hosts) {
    auto server = Server::look_at(destination);
    if (!server) return server.error();
    HostFacts& facts = server->facts;
    if (options_.name && !facts.key.empty() && facts.hostname != *options_.name)
      return Error(errc::declined, destination + " is in a herd as " + facts.hostname +
                                       "; to rename it, remove it and add it again");
    facts.hostname = options_.name.value_or(facts.hostname);
    if (!names.insert(facts.hostname).second)
      return Error(errc::declined,
                   "several of these hosts are called " + facts.hostname +
                       ": name each machine once, or add them one by one with --name");
    Newcomer host{facts, server->remote->destination().url(),
                  options_.address.value_or(address_for(facts, server->remote->address())),
                  options_.has_private_ports, options_.address.has_value()};
    hosts_.push_back({std::move(*server), std::move(host)});
  }
  return {};
}

/// The context's herd; else that of a named host; else a new one.
Result<void> HostAdder::find_herd() {
  if (const auto addresses = ssh_addresses_of(contexts_, context_); !addresses.empty()) {
    auto member = first_member_of(addresses);
    if (!member)
      return Error(member.error().code,
                   member.error().message + ". For a new herd, give --context another name");
    member_ = &context_member_.emplace(std::move(*member));
  }
  for (const Joining& each : hosts_) {
    if (member_ == nullptr && !each.server.facts.key.empty()) member_ = &each.server;
  }
  if (member_ == nullptr && contexts_.known.contains(context_))
    return Error(errc::declined, "the context \"" + context_ +
                                     "\" has no ssh:// address: name one of its hosts first, or "
                                     "give --context another name for a new herd");
  if (member_ == nullptr) return {};
  auto herd = herd_facts_of(*member_);
  if (!herd) return herd.error();
  herd_ = std::move(*herd);
  return {};
}

Result<void> HostAdder::plan() {
  if (auto done = look_at_hosts(); !done) return done;
  if (auto done = find_herd(); !done) return done;
  for (Joining& each : hosts_) {
    auto steps = plan_join(herd_, each.host);
    if (!steps) return steps.error();
    each.steps = std::move(*steps);
    if (!each.steps.installs_package) continue;
    auto package = find_package(options_, each.host.facts.architecture,
                                member_ == nullptr ? nullptr : member_->remote.get());
    if (!package) return package.error();
    each.package = std::move(*package);
  }
  return {};
}

bool HostAdder::show_plan() const {
  bool changes = false;
  std::vector<Newcomer> all;
  for (const auto& [server, host, steps, package] : hosts_) {
    const auto step = [](const std::string& text) { print("  " + printable(text) + "\n"); };
    print(printable(host.facts.hostname + " (" + host.ssh + ", " + host.facts.system + ")") + "\n");
    if (steps.installs_docker) step("install Docker (docker.io)");
    if (package) step("install " + package->file + ", HAProxy, lego, nsupdate and restic");
    if (steps.gets_files)
      step(member_ == nullptr && all.empty()
               ? "create the key of a new herd, a certificate and your token"
               : "copy the herd's key, users and settings");
    if (steps.gets_files && herd_.serves_clients())
      step("serve the web UI and the APIs on TCP " + host.facts.http_port +
           ", with TLS and for signed-in users only");
    if (!steps.is_listed)
      step(host.address.empty() ? "join by connecting to the other hosts"
                                : "join, with the address " + host.address);
    if (!host.facts.user.empty())
      step("add " + host.facts.user + " to the group docker, which may drive the herd");
    for (const std::string& command : steps.firewall) step(command);
    if (steps.changes_nothing(host.facts)) step("nothing to change");
    changes = changes || !steps.changes_nothing(host.facts);
    all.push_back(host);
  }
  if (member_ != nullptr && !contexts_.known.contains(context_))
    print(printable("This machine gets the new context \"" + context_ + "\" for that herd.") +
          "\n");
  const std::vector<std::string> exposed = newly_public(herd_, all);
  if (exposed.empty()) return changes;
  print("Every host serves the published ports of all. These become public:\n");
  for (const std::string& sentence : exposed) print("  " + printable(sentence) + "\n");
  print(
      "--private-ports keeps a new host's own ports off the others' public addresses; \"expose\" "
      "in conf.json does that for an existing host.\n");
  return changes;
}

Result<void> HostAdder::prepare(const Joining& each) const {
  const auto& [server, host, steps, package] = each;
  Result<std::string> done = std::string();
  if (package || steps.installs_docker) print(host.facts.hostname + ": installing\n");
  if (package) {
    const auto bytes = package->bytes();
    done = bytes ? server.remote->run(install_script(package->file, steps.installs_docker), *bytes)
                 : bytes;
  } else if (steps.installs_docker) {
    done = server.remote->run(docker_script());
  }
  if (done && !host.facts.user.empty())
    done = server.remote->run("usermod -aG docker " + shell_quoted(host.facts.user));
  if (done && !steps.firewall.empty()) done = server.remote->run(firewall_script(steps.firewall));
  return done ? Result<void>() : done.error();
}

/// The members get its name first: the tunnel takes nobody whom they do not know.
Result<void> HostAdder::join_herd(const Joining& each) {
  const auto& [server, host, steps, package] = each;
  const json listing{{"action", "change-settings"},
                     {"changes", {{"host/" + host.facts.hostname, steps.entry}}}};
  if (member_ != nullptr && !steps.is_listed) {
    if (auto done = member_->remote->ask_agent(listing); !done) return done.error();
  }
  if (!steps.gets_files) return steps.is_listed ? Result<void>() : learn_address(*server.remote);
  print(host.facts.hostname + ": joining\n");
  const auto files = member_ == nullptr ? server.remote->run(new_herd_script())
                                        : member_->remote->run(herd_files_script());
  const auto joined =
      files ? server.remote->run(join_script({host.facts.hostname, host.address, herd_.key_file}),
                                 join_input(steps.conf, *files))
            : files;
  if (!joined) return joined.error();
  if (member_ != nullptr) return {};
  member_ = &server;
  const auto listed = server.remote->ask_agent(listing);
  return listed ? learn_address(*server.remote) : listed.error();
}

Result<void> HostAdder::check(const Joining& each) {
  const std::string& name = each.host.facts.hostname;
  auto hosts = hosts_seen_by(*member_->remote);
  if (!hosts) return hosts.error();
  hosts->push_back(name);
  if (auto done = wait_until_it_sees(each.server, *hosts); !done) return done;
  if (auto done = add_to_context(context_, each.server); !done) return done;
  // Only schedulable hosts get the network that is tried.
  auto pool = hosts_seen_by(*each.server.remote, "in the pool");
  if (!pool) return pool.error();
  if (std::erase(*pool, name) == 0) {
    print(name + ": in the herd, but cordoned: it gets containers after \"dockherd uncordon " +
          name + "\"\n");
    return {};
  }
  const std::vector<std::string>& others = *pool;
  const auto silent =
      others.empty() ? Result<std::string>("") : each.server.remote->run(reach_script(others));
  if (!silent)
    return Error(errc::declined, name + " is in the herd, but its network could not be tested: " +
                                     silent.error().message);
  if (const auto names = split_at(*silent, "\n"); !names.empty())
    return Error(errc::declined, name + " is in the herd, but containers there do not reach " +
                                     join({names.begin(), names.end()}) +
                                     ": \"dockherd doctor\" says why");
  print(name + ": in the herd" +
        (others.empty() ? "" : ", and its containers reach all other hosts") + "\n");
  return {};
}

Result<void> HostAdder::carry_out() {
  // Hosts that only call out have nobody to call until one with a public address is there.
  std::vector<const Joining*> in_order;
  in_order.reserve(hosts_.size());
  for (const Joining& each : hosts_) in_order.push_back(&each);
  std::stable_partition(in_order.begin(), in_order.end(),
                        [](const Joining* each) { return is_public_address(each->host.address); });
  for (const Joining* each : in_order) {
    if (auto done = prepare(*each); !done) return done;
    if (auto done = join_herd(*each); !done) return done;
    if (auto done = check(*each); !done) return done;
  }
  follow_with_docker_context(context_);
  return {};
}

}  // namespace

int add_hosts(const HostOptions& options) {
  if ((options.name || options.address) && options.hosts.size() > 1)
    return complain("--name and --address work only with a single host", exit_code::usage);
  const auto contexts = read_contexts(contexts_path());
  if (!contexts) return complain(contexts.error());
  HostAdder adder(options, *contexts);
  if (auto planned = adder.plan(); !planned)
    return complain(planned.error().message, exit_code::failed);
  if (adder.show_plan() || options.is_dry_run) {
    if (const auto code = ask_to_go_on(options)) return *code;
  }
  const auto done = adder.carry_out();
  if (done) return exit_code::done;
  complain(done.error().message, exit_code::failed);
  remark("run the same command again to continue");
  return exit_code::failed;
}

}  // namespace dockherd::cli
