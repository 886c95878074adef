// The metrics of each host's agent, read through one agent.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "cli/herd/herd_client.hpp"

namespace dockherd::cli {

struct MetricsAnswer {
  std::string text;
  double came = 0;  ///< When, in seconds since 1970 by this machine's clock.
};

/// By host.
using HostMetrics = std::map<std::string, Result<MetricsAnswer>>;

/// GET /metrics of each of these hosts, all at the same time; none takes longer than `limit`. Calls
/// `go_on` again and again, and ends early when it returns false.
HostMetrics read_host_metrics(HerdClient& herd, const std::vector<std::string>& hosts,
                              std::chrono::seconds limit, const std::function<bool()>& go_on);

/// The names of the hosts that answer, from the answer of list-nodes. Pure.
std::vector<std::string> answering_hosts(const json& nodes);

}  // namespace dockherd::cli
