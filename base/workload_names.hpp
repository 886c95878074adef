// The labels and names by which all parts know the containers of jobs and clusters. Pure.
#pragma once

#include <string_view>

namespace dockherd {

inline constexpr const char* job_label = "dockherd.job";
inline constexpr const char* task_label = "dockherd.task";
inline constexpr const char* cluster_label = "dockherd.cluster";
/// On a host: which settings it was created with.
inline constexpr const char* cluster_node_label = "dockherd.cluster.node";

/// Clusters' shared files are mounted below this folder of a host.
inline constexpr const char* shared_files_folder = "/run/dockherd-files";
/// The options of a volume that leads to them, and so has the same contents on all hosts.
inline constexpr const char* shared_files_options = "bind,nosuid,nodev,rw,async";

/// Images pass labels on, so the name must fit, too. `mark`: its task_label.
inline bool is_task(std::string_view name, std::string_view mark) {
  return !mark.empty() && name.ends_with(mark);
}

}  // namespace dockherd
