#include "agent/controllers/services/declared_names.hpp"

namespace dockherd::agent {

DeclaredNames declared_names_of(const Service& service) {
  DeclaredNames names;
  const TaskRevision& revision = service.current();
  const std::string project = project_in(json(revision.task.labels));
  if (project.empty() || service.is_removed) return names;
  for (const model::NetworkAttachment& attachment : revision.task.networks) {
    const auto network = revision.networks.find(attachment.target);
    if (network == revision.networks.end()) continue;
    for (const std::string& alias : attachment.aliases) {
      if (alias.find("{{") != alias.npos) continue;
      names.insert(declared_name(project, network->second, alias));
      names.insert(declared_name(project, network->second, "tasks." + alias));
    }
  }
  return names;
}

}  // namespace dockherd::agent
