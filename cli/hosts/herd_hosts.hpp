// What `host add`, `rm` and `upgrade` share: their options, the servers, and the way into the herd.
#pragma once

#include "cli/herd/context_file.hpp"
#include "cli/hosts/host_facts.hpp"
#include "cli/hosts/remote_host.hpp"

namespace dockherd::cli {

struct HostOptions {
  std::vector<std::string> hosts;
  std::vector<std::string> packages;
  std::string context;
  std::optional<std::string> name, address, release;
  bool has_private_ports = false;
  bool is_forced = false, is_dry_run = false, is_confirmed = false, allows_downgrade = false;
};

struct Server {
  std::unique_ptr<RemoteHost> remote;
  HostFacts facts;

  /// Logs in, and finds the facts.
  static Result<Server> look_at(std::string_view destination);
};

/// The context that the options name. Else the one in use, if `host add` has made it. Else "herd".
std::string context_name(const HostOptions& options, const Contexts& contexts);

/// The context's ssh:// addresses.
std::vector<std::string> ssh_addresses_of(const Contexts& contexts, const std::string& name);

/// The first of these that answers, has a key and is not called `other_than`. Fails when there is
/// none.
Result<Server> first_member_of(const std::vector<std::string>& addresses,
                               const std::string& other_than = "");

/// The names of the hosts whose agent and daemon answer, as that server's agent sees them.
/// `state`: how their state in list-nodes ends.
Result<std::vector<std::string>> hosts_seen_by(const RemoteHost& server,
                                               std::string_view state = "the pool");

/// Waits for a minute at most until it sees all of these. The error names the others, and what to
/// look at.
Result<void> wait_until_it_sees(const Server& server, const std::vector<std::string>& hosts);

/// Asks whether to go on, unless the options say so or not. Nothing: go on; else the exit code.
std::optional<int> ask_to_go_on(const HostOptions& options);

/// Each returns the exit code.
int add_hosts(const HostOptions& options);
int remove_hosts(const HostOptions& options);
int upgrade_hosts(const HostOptions& options);

}  // namespace dockherd::cli
