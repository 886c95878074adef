#include "agent/controllers/services/volume_rivals.hpp"

#include <algorithm>

#include "agent/controllers/services/task_needs.hpp"

namespace dockherd::agent {

void VolumeRivals::add(const Service& service, const ServiceTask& task) {
  const TaskNeeds needs = needs_of(service.revision_of(task));
  if (needs.wants_to_be_alone) rivals_.push_back({&service, volumes_of(service, task, needs)});
}

const Service* VolumeRivals::rival_of(const Service& service, const ServiceTask& task) const {
  if (rivals_.empty() || service.spec.project.empty() || service.spec.settings.is_one_off)
    return nullptr;
  const TaskRevision& revision = service.revision_of(task);
  const std::vector<std::string> volumes = volumes_of(service, task, needs_of(revision));
  for (const auto& [other, used] : rivals_) {
    const bool is_second_copy = other->spec.label(model::one_off_extension) == service.name &&
                                other->spec.task.command == revision.task.command;
    if (other->spec.project == service.spec.project && (other->is_removed || is_second_copy) &&
        std::ranges::find_first_of(used, volumes) != used.end())
      return other;
  }
  return nullptr;
}

}  // namespace dockherd::agent
