// What conf.json, flags and the environment say of TLS. Opens no file: the start does that, and
// SIGHUP again.
#pragma once

#include "config/agent_config.hpp"
#include "config/agent_flags.hpp"
#include "config/conf_file.hpp"
#include "config/resolve_config.hpp"

namespace dockherd::config {

/// Sets the certificate that clients see, and the authority whose certificates clients must have.
/// Relative paths in conf.json start at its directory.
Result<void> resolve_tls(const AgentFlags& flags, const ConfFile& conf, AgentConfig& config);

/// Certificates for a daemon on TCP: from conf.json, else from the environment as the docker
/// command reads it.
void resolve_docker_tls(const ConfFile& conf, const Environment& environment, AgentConfig& config);

}  // namespace dockherd::config
