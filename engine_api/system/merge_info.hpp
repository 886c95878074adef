// Merges the hosts' answers to GET /info into one daemon's answer. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/resources.hpp"
#include "engine_api/herd/host_answer.hpp"
#include "engine_api/herd/node_view.hpp"

namespace dockherd::engine_api {

/// One host, as the herd's answer describes it.
struct NodeInfo {
  enum class Status { healthy, unhealthy, pending };

  NodeView node;
  Status status = Status::pending;
  std::string info;   ///< The body of its daemon's GET /info; empty when it is not known.
  std::string error;  ///< Why it is unhealthy; else empty.
  Resources reserved;
};

/// How the herd names itself in its answers.
struct HerdView {
  std::string id;                          ///< Not the id of any daemon.
  std::string name;                        ///< The herd's, or that of the host that was asked.
  std::string version;                     ///< dockherd's.
  std::vector<std::string> warnings = {};  ///< About the herd, before those of its hosts.
  std::string swarm = {};                  ///< The member "Swarm" as JSON; empty: it is inactive.
};

/// Numbers are summed. Booleans, plugins and security options count only when all hosts have them.
/// System, kernel and the like are those of all hosts, or "mixed". Warnings have their host's name
/// (the herd's own have none). SystemStatus describes each agent in Classic Swarm's rows, which
/// docker info prints. ServerVersion is the lowest of the daemons; everything else is the first
/// healthy host's. An agent whose `info` is not understood is left out, but has its rows.
Merged merge_info(std::span<const NodeInfo> nodes, const HerdView& herd);

/// Whether "20.10.5" is older than "20.10.24+dfsg1". Text after the numbers is ignored.
bool is_older_version(std::string_view left, std::string_view right);

}  // namespace dockherd::engine_api
