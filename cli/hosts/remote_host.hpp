// A server on which scripts are run as root, by the user's own ssh and, where needed, sudo.
#pragma once

#include <memory>

#include "base/json_reader.hpp"
#include "cli/herd/ssh_destination.hpp"

namespace dockherd::cli {

/// All calls share one login. They block.
class RemoteHost {
 public:
  /// Asks for sudo's password on the terminal, if there is need of one.
  static Result<std::unique_ptr<RemoteHost>> log_in(SshDestination destination);
  ~RemoteHost();
  RemoteHost(const RemoteHost&) = delete;
  RemoteHost& operator=(const RemoteHost&) = delete;

  const SshDestination& destination() const { return destination_; }
  /// The IP address that ssh's configuration and DNS give for it; empty when there is none.
  std::string address() const;

  /// The script ends at its first failure, and the error has its last lines. Secrets belong in
  /// `input`: other users of the host can read the script.
  Result<std::string> run(const std::string& script, std::string_view input = "") const;
  /// The same with its output on this terminal; returns the exit code.
  Result<int> run_aloud(const std::string& script) const;
  /// Sends a JSON action to its agent.
  Result<json> ask_agent(const json& action) const;

 private:
  explicit RemoteHost(SshDestination destination);
  std::vector<std::string> ssh() const;
  std::vector<std::string> as_root(const std::string& script) const;

  SshDestination destination_;
  std::string folder_;    // Of ssh's control socket.
  std::string sudo_;      // Before each command; empty for root.
  std::string password_;  // With its line's end; empty: none is needed.
};

}  // namespace dockherd::cli
