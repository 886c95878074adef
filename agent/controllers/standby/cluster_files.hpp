// A cluster's shared files are a volume on its home, and have a standby like any other.
#pragma once

#include <optional>
#include <string>
#include "agent/controllers/workloads/cluster.hpp"
#include "agent/store/store.hpp"

namespace dockherd::agent {

/// Before a cluster's name, where users name its files as a volume.
inline constexpr std::string_view cluster_files_prefix = "cluster/";

/// The cluster whose files the volume has.
inline std::optional<Cluster> cluster_with_files(const Store& store, const std::string& volume) {
  if (!volume.starts_with(home_volume_of(""))) return std::nullopt;
  for (const auto& record : store.all(clusters_prefix)) {
    if (home_volume_of(find_text(record->body, "id")) != volume) continue;
    if (auto cluster = body_of<Cluster>(*record); cluster && cluster->deleted == 0) return *cluster;
  }
  return std::nullopt;
}

}  // namespace dockherd::agent
