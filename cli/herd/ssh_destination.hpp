// A host as the user's own ssh knows it, and connections to its agent by way of that.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "base/owned_descriptor.hpp"

namespace dockherd::cli {

/// Where the package has systemd hold the agent's Unix socket.
inline constexpr const char* packages_socket = "/run/dockherd.sock";
/// What `dockherd dial-stdio` writes first. Until then nothing has reached an agent.
inline constexpr std::string_view dial_greeting = "dockherd is connected\n";

struct SshDestination {
  std::string user;  ///< Empty: as ssh's configuration says.
  std::string host;
  std::string port;    ///< Empty: the same.
  std::string socket;  ///< Empty: the package's.

  /// "ssh://ann@a.example.org:2222".
  std::string url() const;
  /// The words that come before a command: `ssh`, `options`, and the destination.
  std::vector<std::string> ssh_words(const std::vector<std::string>& options = {}) const;
};

/// "[ssh://][USER@]HOST[:PORT][/SOCKET]". Fails with bad_request. Pure.
Result<SshDestination> parse_ssh_destination(std::string_view text);

/// For a remote shell, as one word. Pure.
std::string shell_quoted(std::string_view text);

/// Blocks until the agent's socket has accepted. ssh says on standard error why it has not.
Result<OwnedDescriptor> connect_by_ssh(const SshDestination& destination);

}  // namespace dockherd::cli
