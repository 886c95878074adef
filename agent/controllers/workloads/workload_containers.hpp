// This host's containers that have the label of a job or a cluster.
#pragma once

#include <map>
#include <string>

#include "agent/state/herd.hpp"

namespace dockherd::agent {

struct WorkloadContainer {
  std::string name, state;
  std::string status;  ///< "Up 2 minutes (healthy)".
  std::int64_t created = 0;
  std::map<std::string, std::string> labels;
  docker_client::Health health = docker_client::Health::none;

  std::string label(std::string_view key) const {
    const auto found = labels.find(std::string(key));
    return found == labels.end() ? "" : found->second;
  }
};

class WorkloadContainers {
 public:
  explicit WorkloadContainers(Herd& herd);

  /// By id.
  const std::map<std::string, WorkloadContainer>& all() const { return containers_; }

 private:
  void listed(const docker_client::ContainerSummary& container);

  std::map<std::string, WorkloadContainer> containers_;
};

}  // namespace dockherd::agent
