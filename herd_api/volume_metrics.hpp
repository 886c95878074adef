// The standbys and backups of the volumes that are on this host, as metrics. Pure.
#pragma once

#include <string>
#include <vector>
#include "herd_api/metrics_text.hpp"
#include "herd_api/node_figures.hpp"

namespace dockherd::herd_api {

/// `only_of`: an operator, who is told of their own volumes alone; empty: all.
void add_volume_metrics(MetricsText& text, std::vector<VolumeFigures> volumes,
                        const std::string& only_of);

}  // namespace dockherd::herd_api
