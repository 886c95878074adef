// `dockherd host rm`: drains a host, takes the package and the key off it, and strikes it from the
// list.
#include <algorithm>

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

/// `host`: its name in the herd, or where ssh reaches it.
Result<Leaving> find_leaving(const Server& member, const std::string& host, bool is_forced) {
  const auto settings = member.remote->ask_agent(json{{"action", "list-settings"}});
  if (!settings) return settings.error();
  const auto destination = parse_ssh_destination(host);
  Leaving leaving{"", destination ? destination->url() : host, {}};
  for (const auto& [name, entry] : cli::member(*settings, "hosts").items()) {
    if (name == host || text_member(entry, "ssh") == leaving.address)
      leaving = {name, text_member(entry, "ssh"), {}};
  }
  auto server = Server::look_at(leaving.address);
  if (!server && leaving.name.empty())
    return Error(errc::not_found,
                 "the herd has no host " + host + ", and " + server.error().message);
  if (!server && !is_forced)
    return Error(errc::declined, server.error().message + ". If it is gone for good, add --force");
  if (!server) return leaving;
  // A listed host without a key is one whose removal was cut off.
  if (server->facts.key != member.facts.key && (leaving.name.empty() || !server->facts.key.empty()))
    return Error(errc::declined, leaving.address + " is no host of this herd");
  if (leaving.name.empty()) leaving.name = server->facts.hostname;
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
      return Error(
          errc::declined,
          leaving.name +
              " stays, out of the pool: not everything has moved. --force leaves that behind");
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

int remove_host(const HostOptions& options, const std::string& host) {
  const auto contexts = read_contexts(contexts_path());
  if (!contexts) return complain(contexts.error());
  const std::string context = context_name(options, *contexts);
  const std::vector<std::string> addresses = ssh_addresses_of(*contexts, context);
  auto member = first_member_of(addresses);
  const auto leaving = member ? find_leaving(*member, host, options.is_forced) : member.error();
  const auto seen = leaving ? hosts_seen_by(*member->remote) : leaving.error();
  if (!seen) return complain(seen.error().message, exit_code::failed);
  if (member->facts.hostname == leaving->name) member = first_member_of(addresses, leaving->name);
  const bool is_last = !member && member.error().code == errc::not_found && seen->size() <= 1;
  if (!member && !is_last)
    return complain("another host is needed: " + member.error().message, exit_code::failed);
  print(printable(leaving->name + " (" + leaving->address + ")") + "\n");
  if (leaving->server && !is_last) print("  move its containers and their data to other hosts\n");
  if (leaving->server)
    print("  remove dockherd with the herd's key; Docker and the firewall's rules stay\n");
  if (!leaving->server)
    print("  does not answer: what it has is given up. It keeps the herd's key, so change that\n");
  if (is_last) print("  it is the last host: its containers run on, and the herd ends\n");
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
