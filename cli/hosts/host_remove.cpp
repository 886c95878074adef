// `dockherd host rm`: drains a host, takes the package and the key off it, and strikes it from the
// list.

#include <fmt/format.h>

#include "base/address.hpp"
#include "cli/hosts/host_scripts.hpp"
#include "cli/hosts/own_contexts.hpp"
#include "cli/output/command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

constexpr const char* local_dockherd = "dockherd --herd unix:///run/dockherd.sock ";

struct Leaving {
  std::string name, address;
  std::optional<Server> server;  ///< Nothing: it does not answer.
};

/// `host`: its name in the herd, or where ssh reaches it. `listed`: the hosts of list-settings.
Result<Leaving> find_leaving(const Server& member, const json& listed, const std::string& host,
                             bool is_forced) {
  const auto destination = parse_ssh_destination(host);
  Leaving leaving{"", destination ? destination->url() : host, {}};
  if (listed.contains(host)) leaving = {host, text_member(listed[host], "ssh"), {}};
  const bool is_named = !leaving.name.empty();
  for (const auto& [name, entry] : listed.items()) {
    if (leaving.name.empty() && text_member(entry, "ssh") == leaving.address) leaving.name = name;
  }
  auto server = Server::look_at(leaving.address);
  if (server && !server->facts.key.empty() && !is_named) leaving.name = server->facts.hostname;
  if (server && !server->facts.key.empty() && server->facts.hostname != leaving.name) {
    server =
        Error(errc::declined, leaving.address + " is the host " + server->facts.hostname + " now");
    leaving.address.clear();  // It stays in the context.
  }
  if (!server && leaving.name.empty())
    return Error(errc::not_found,
                 "the herd has no host " + host + ", and " + server.error().message);
  if (!server && !is_forced)
    return Error(errc::declined, server.error().message + ". If it is gone for good, add --force");
  if (!server) return leaving;
  // A listed host without a key is one whose removal was cut off.
  if (server->facts.key != member.facts.key && (leaving.name.empty() || !server->facts.key.empty()))
    return Error(errc::declined, leaving.address + " is not a host of this herd");

  leaving.server = std::move(*server);
  return leaving;
}

/// `other`: a host that stays; null when this is the last.
Result<void> take_out(const Leaving& leaving, const Server* other, bool is_forced) {
  if (other != nullptr && leaving.server && !leaving.server->facts.key.empty()) {
    const auto code =
        other->remote->run_aloud(local_dockherd + ("drain --wait " + shell_quoted(leaving.name)));
    if (!code) return code.error();
    if (*code != 0 && !is_forced)
      return Error(errc::declined, leaving.name +
                                       " stays in the herd, cordoned, because not everything has "
                                       "moved. Use --force to remove it anyway");
  }
  if (leaving.server) {
    if (auto done = leaving.server->remote->run(purge_script()); !done) return done.error();
  }
  if (other == nullptr) return {};
  const auto done = other->remote->ask_agent(
      json{{"action", "change-settings"}, {"changes", {{"host/" + leaving.name, nullptr}}}});
  if (!done) return done.error();
  other->remote->ask_agent(
      json{{"action", "forget"}, {"hostname", leaving.name}});  // Nobody may have missed it.
  return {};
}

/// Lists the volumes that the herd knows to be on a host that does not answer.
void print_volumes_to_recover(const Server& other, const std::string& host) {
  const auto list = other.remote->ask_agent(json{{"action", "list-volumes"}, {"sizes", false}});
  if (!list)
    return print(printable("  its volumes could not be listed: " + list.error().message) + "\n");
  for (const json& volume : list_member(*list, "volumes")) {
    if (text_member(volume, "host") != host) continue;
    const std::string name = text_member(volume, "name");
    const std::string advice = list_member(volume, "standbys").empty()
                                   ? "if it has a backup, run: dockherd volume restore "
                                   : "to start from its standby, run: dockherd failover ";
    print(printable(fmt::format("  the volume {0} is still on this host; {1}{0}", name, advice)) +
          "\n");
  }
}

int remove_host(const HostOptions& options, const std::string& host) {
  const auto contexts = read_contexts(contexts_path());
  if (!contexts) return complain(contexts.error());
  const std::string context = context_name(options, *contexts);
  auto member = first_member_of(ssh_addresses_of(*contexts, context));
  const auto settings =
      member ? member->remote->ask_agent(json{{"action", "list-settings"}}) : member.error();
  const json listed = settings ? cli::member(*settings, "hosts") : json::object();
  const auto leaving =
      settings ? find_leaving(*member, listed, host, options.is_forced) : settings.error();
  const auto seen = leaving ? hosts_seen_by(*member->remote) : leaving.error();
  if (!seen) return complain(seen.error().message, exit_code::failed);
  std::vector<std::string> others = ssh_addresses_of(*contexts, context);
  std::erase(others, leaving->address);
  bool has_public_one = false;
  for (const auto& [name, entry] : listed.items()) {
    if (name != leaving->name) others.push_back(text_member(entry, "ssh"));
    has_public_one = has_public_one ||
                     (name != leaving->name && is_public_address(text_member(entry, "address")));
  }
  if (member->facts.hostname == leaving->name) member = first_member_of(others, leaving->name);
  const bool is_last = !member && others.empty() && seen->size() <= 1;
  if (!member && !is_last)
    return complain("another host is needed: " + member.error().message, exit_code::failed);
  print(printable(leaving->name + " (" + leaving->address + ")") + "\n");
  if (leaving->server && !is_last) print("  move its containers and their data to other hosts\n");
  if (leaving->server)
    print("  remove dockherd with the herd's key; Docker and the firewall's rules stay\n");
  if (!leaving->server)
    print(
        "  does not answer: the herd gives up its containers and volumes. It keeps the herd's key: "
        "see \"Changing the key\" in man dockherd.conf\n");
  if (!leaving->server && !is_last) print_volumes_to_recover(*member, leaving->name);
  if (seen->size() > 2 && !has_public_one &&
      is_public_address(text_member(cli::member(listed, leaving->name), "address")))
    print("  no other host has a public address: hosts in different places will lose each other\n");
  if (is_last) print("  it is the last host: its containers run on, and the herd ends\n");
  if (options.is_dry_run && leaving->server && !is_last)
    member->remote->run_aloud(local_dockherd + ("drain --dry-run " + shell_quoted(leaving->name)));
  if (const auto code = ask_to_go_on(options)) return *code;
  auto done = take_out(*leaving, is_last ? nullptr : &*member, options.is_forced);
  if (done) done = remove_from_context(context, leaving->address);
  if (!done) return complain(done.error().message, exit_code::failed);
  follow_with_docker_context(context, leaving->address);
  print(printable(leaving->name) + ": removed\n");
  return exit_code::done;
}

}  // namespace

int remove_hosts(const HostOptions& options) {
  for (const std::string& host : options.hosts) {
    if (const int code = remove_host(options, host); code != exit_code::done) return code;
  }
  return exit_code::done;
}

}  // namespace dockherd::cli
