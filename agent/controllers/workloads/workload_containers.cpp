#include "agent/controllers/workloads/workload_containers.hpp"

#include "base/object_text.hpp"
#include "base/workload_names.hpp"

namespace dockherd::agent {

WorkloadContainers::WorkloadContainers(Herd& herd) {
  herd.events.container_listed.connect(std::bind_front(&WorkloadContainers::listed, this));
  herd.events.container_removed.connect([this](const std::string& id) { containers_.erase(id); });
}

void WorkloadContainers::listed(const docker_client::ContainerSummary& container) {
  if (container.names.empty() ||
      (!container.labels.contains(job_label) && !container.labels.contains(cluster_label)))
    return;
  const auto entry = ObjectText::sliced(container.raw);
  containers_[container.id] = {container.names.front(),
                               container.state,
                               entry ? string_of(entry->find("Status")).value_or("") : "",
                               container.created,
                               container.labels,
                               container.health};
}

}  // namespace dockherd::agent
