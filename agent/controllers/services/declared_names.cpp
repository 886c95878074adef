#include "agent/controllers/services/declared_names.hpp"

namespace dockherd::agent {

DeclaredNames declared_names_of(const Service& service) {
  DeclaredNames names;
  const TaskRevision& revision = service.current();
  const std::string project = project_in(member_at(revision.container(), {"Labels"}));
  if (project.empty() || service.is_removed) return names;
  for (const json& attachment : member_at(revision.task, {"Networks"})) {
    const auto network = revision.networks.find(find_text(attachment, "Target"));
    if (network == revision.networks.end()) continue;
    for (const std::string& alias : strings_in(member_at(attachment, {"Aliases"}))) {
      if (alias.find("{{") != alias.npos) continue;
      names.insert(declared_name(project, network->second, alias));
      names.insert(declared_name(project, network->second, "tasks." + alias));
    }
  }
  return names;
}

}  // namespace dockherd::agent
