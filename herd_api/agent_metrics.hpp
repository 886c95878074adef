// What an agent says of itself and of its herd as metrics: names and units of dockherd_* and
// process_* on one screen. Pure. docs/guides/observability.md has a table.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/resources.hpp"
#include "docker_client/docker.hpp"
#include "engine_api/herd/herd_port.hpp"
#include "herd_api/metrics_text.hpp"
#include "herd_api/node_figures.hpp"
#include "http_api/request_meter.hpp"

namespace dockherd::herd_api {

/// The herd as this host knows it, and this host's own part.
struct HerdFigures {
  std::string version;
  std::string key;         ///< Id of the herd's key that the agent serves with; empty: none.
  std::string users;       ///< Id of all users; empty: there are none.
  std::string users_file;  ///< Id of those that this host's file has.
  WallTime now;
  engine_api::HerdNode self;
  std::vector<engine_api::HerdNode> nodes;
  std::size_t name_collisions = 0;
  Resources reserved;
  NodeFigures node;
  docker_client::CallCounters docker;
};

void add_herd_metrics(MetricsText& text, const HerdFigures& figures);
void add_request_metrics(MetricsText& text, const http_api::RequestMeter& requests);

/// This process's figures, as the system counts.
struct ProcessFigures {
  double cpu_seconds = 0;
  double started = 0;  ///< Seconds since 1970.
  std::uint64_t resident_bytes = 0;
  std::uint64_t virtual_bytes = 0;
  std::uint64_t open_descriptors = 0;
  std::uint64_t most_descriptors = 0;
};

void add_process_metrics(MetricsText& text, const ProcessFigures& figures);

/// `only_of`: an operator's name, or empty.
void add_problem_metrics(MetricsText& text, const std::vector<ProblemFigures>& problems,
                         const std::string& only_of);

}  // namespace dockherd::herd_api
