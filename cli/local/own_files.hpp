// The files of this host's agent: whether it can read them, and whether it has read their current
// content.
#pragma once

#include <string>

#include "cli/health/diagnosis.hpp"
#include "cli/local/agents_user.hpp"
#include "cli/local/strangers.hpp"
#include "config/cluster_file.hpp"

namespace dockherd::cli {

/// Whether `user`, who runs the agent, can read the files that `conf` (conf.json) names, and other
/// users have no more rights than they should; then whatever else would keep the agent from
/// starting. Nothing when we cannot read `conf`.
Findings check_own_files(const std::string& conf, const std::string& user = packaged_user);

/// Whether the agent that runs here has read the current key and users file. When that agent is not
/// among `views`, whether its key differs from theirs.
Findings check_running_agent(const std::string& conf, const HostViews& views);

/// The settings in the cluster file that `conf` names; the defaults when there is none that we can
/// read.
config::ClusterFile own_cluster_file(const std::string& conf);

/// The keys that `conf` names, or the herd.key beside it.
OwnKeys own_keys(const std::string& conf);

}  // namespace dockherd::cli
