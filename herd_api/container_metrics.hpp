// This host's containers as metrics, under the names and in the units of cAdvisor, so that
// dashboards made for cAdvisor work. Pure. docs/guides/observability.md has a table.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "docker_client/container_stats.hpp"
#include "docker_client/docker_types.hpp"
#include "herd_api/metrics_text.hpp"

namespace dockherd::herd_api {

/// One container that runs.
struct ContainerReading {
  docker_client::ContainerSummary summary;
  docker_client::ContainerStats stats;
  docker_client::ContainerBounds bounds;
};

/// All running containers of this host, each with its latest known figures.
struct ContainerReadings {
  std::vector<ContainerReading> containers;
  std::size_t missing = 0;  ///< Containers without new figures in time: old ones, or none.
  Duration oldest{};        ///< The age of the oldest figures.
  Duration took{};
};

/// `only_of`: the user whose containers are added; empty: everybody's.
void add_container_metrics(MetricsText& text, const ContainerReadings& readings,
                           std::string_view only_of);

}  // namespace dockherd::herd_api
