#include "agent/controllers/services/task_context.hpp"

namespace dockherd::agent {

std::string with_placeholders(std::string_view text, const TaskContext& context) {
  if (text.find("{{") == text.npos) return std::string(text);
  const auto& [service, task, host] = context;
  const TaskRevision& revision = service.revision_of(task);
  return model::expand_placeholders(
      text, {.service_labels = revision.service_labels,
             .service_id = revision.service_id,
             .service_name = service.name,
             .node_id = host.id,
             .hostname = host.name,
             .system = host.system,
             .architecture = host.architecture,
             .task_id = task.id,
             .task_name = service.name_of(task),
             .slot = task.slot == 0 ? host.id : std::to_string(service.shown_slot(task))});
}

}  // namespace dockherd::agent
