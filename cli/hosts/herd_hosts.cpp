#include "cli/hosts/herd_hosts.hpp"

#include <algorithm>
#include <thread>

#include "base/text.hpp"
#include "cli/output/command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

constexpr std::chrono::seconds longest_join{60};
constexpr std::chrono::milliseconds join_look{250};

}  // namespace

Result<Server> Server::look_at(std::string_view destination) {
  const auto parsed = parse_ssh_destination(destination);
  if (!parsed) return parsed.error();
  auto remote = RemoteHost::log_in(*parsed);
  if (!remote) return remote.error();
  const auto told = (*remote)->run(facts_script());
  if (!told) return told.error();
  return Server{std::move(*remote), read_facts(*told)};
}

std::string context_name(const HostOptions& options, const Contexts& contexts) {
  if (!options.context.empty()) return options.context;
  if (const char* named = std::getenv("DOCKHERD_CONTEXT"); named != nullptr && *named != 0)
    return named;
  return ssh_addresses_of(contexts, contexts.current).empty() ? "herd" : contexts.current;
}

std::vector<std::string> ssh_addresses_of(const Contexts& contexts, const std::string& name) {
  const auto context = contexts.known.find(name);
  std::vector<std::string> addresses =
      context == contexts.known.end() ? std::vector<std::string>() : context->second.herd;
  std::erase_if(addresses, [](const std::string& each) { return !each.starts_with("ssh://"); });
  return addresses;
}

Result<Server> first_member_of(const std::vector<std::string>& addresses,
                               const std::string& other_than) {
  std::vector<std::string> failures;
  for (const std::string& address : addresses) {
    auto server = Server::look_at(address);
    if (server && server->facts.hostname == other_than) continue;
    if (server && !server->facts.key.empty()) return server;
    failures.push_back(server ? address + " has no key" : server.error().message);
  }
  if (failures.empty())
    return Error(errc::not_found, "no herd is configured: create one with \"dockherd host add\"");
  return Error(errc::not_sent, "no host of the herd answers: " + join(failures, "; "));
}

Result<std::vector<std::string>> hosts_seen_by(const RemoteHost& server, std::string_view state) {
  const auto answer = server.ask_agent(json{{"action", "list-nodes"}});
  if (!answer) return answer.error();
  std::vector<std::string> names;
  for (const json& node : list_member(*answer, "nodes")) {
    if (text_member(node, "state").ends_with(state)) names.push_back(text_member(node, "hostname"));
  }
  return names;
}

Result<void> wait_until_it_sees(const Server& server, const std::vector<std::string>& hosts) {
  const std::string& own = server.facts.hostname;
  for (const auto deadline = std::chrono::steady_clock::now() + longest_join;;
       std::this_thread::sleep_for(join_look)) {
    const auto seen = hosts_seen_by(*server.remote);
    std::vector<std::string> missing = hosts;
    std::erase_if(missing, [&seen](const std::string& host) {
      return seen && std::ranges::contains(*seen, host);
    });
    if (missing.empty()) return {};
    if (std::chrono::steady_clock::now() < deadline) continue;
    if (!seen) return seen.error();
    if (std::ranges::contains(missing, own))
      return Error(errc::declined,
                   "the agent on " + own +
                       " does not reach its Docker daemon: see \"dockherd doctor\" there");
    return Error(errc::declined, own + " does not reach " + join(missing) +
                                     ". At least one host needs an address that the others can "
                                     "reach, with UDP 7401 open in its provider's firewall");
  }
}

std::optional<int> ask_to_go_on(const HostOptions& options) {
  if (options.is_dry_run) return exit_code::done;
  if (options.is_confirmed) return std::nullopt;
  if (!somebody_watches())
    return complain("nothing was changed: without a terminal, add --yes", exit_code::usage);
  return confirm("Go on?") ? std::nullopt : std::optional(exit_code::failed);
}

}  // namespace dockherd::cli
