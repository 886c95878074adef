// `dockherd proxy`: the process that applications depend on. It answers names and serves ports as
// the agent has last told it, for as long as it takes the next agent to come.
#pragma once

#include <filesystem>
#include <string>

namespace dockherd::agent {

struct ProxyPaths {
  std::string socket;  ///< Not used when systemd passes one.
  std::filesystem::path
      folder;  ///< For what it knows, and HAProxy's files. It must not outlive a boot.
};

/// Runs until SIGTERM or SIGINT, and returns the exit code. At SIGHUP it becomes the program that
/// is installed now, with its sockets and its HAProxy.
int run_proxy(const ProxyPaths& paths);

}  // namespace dockherd::agent
