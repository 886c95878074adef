// What `dockherd doctor` checks on a host of the herd.
#include "cli/health/local_host.hpp"
#include "cli/local/own_files.hpp"
#include "cli/local/own_machine.hpp"
#include "cli/local/own_network.hpp"

namespace dockherd::cli {

Findings check_local_installation(const std::string& conf) {
  Findings found = check_own_daemon();
  std::ranges::move(check_own_files(conf), std::back_inserter(found));
  return found;
}

Findings check_local_membership(const std::string& conf, const json& nodes,
                                const HostViews& views) {
  Findings found = check_running_agent(conf, views);
  std::ranges::move(check_own_network(nodes, own_cluster_file(conf), own_keys(conf)),
                    std::back_inserter(found));
  return found;
}

}  // namespace dockherd::cli
