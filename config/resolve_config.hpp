// From flags, files, environment and defaults to one AgentConfig. The rules that need more than
// one of them are here; first of all that nothing listens beyond loopback without a key unless told
// so.
#pragma once

#include <string>

#include "base/error.hpp"
#include "config/agent_config.hpp"
#include "config/agent_flags.hpp"
#include "config/cluster_file.hpp"
#include "config/conf_file.hpp"

namespace dockherd::config {

/// What is taken from the process and the machine.
struct Environment {
  std::string docker_host;            ///< $DOCKER_HOST, or empty.
  std::string hostname;               ///< gethostname().
  bool docker_tls_verify = false;     ///< $DOCKER_TLS_VERIFY is not empty.
  std::string docker_cert_path = {};  ///< $DOCKER_CERT_PATH, or where the docker command looks.
  std::string state_directory = {};   ///< $STATE_DIRECTORY, which systemd sets.
};

Environment read_environment();

/// Flags go before files, files before the environment, that before defaults. Fails with
/// bad_config; the message names flag, or file and key. Looks at the disk only for the defaults of
/// templates directory and key.
Result<AgentConfig> merge_config(const AgentFlags& flags, const ConfFile& conf,
                                 const ClusterFile& cluster, const Environment& environment);

/// Reads the files that `flags` names (and the cluster file that conf.json names), merges, and
/// reads the keys.
Result<AgentConfig> resolve_config(const AgentFlags& flags, const Environment& environment);

}  // namespace dockherd::config
