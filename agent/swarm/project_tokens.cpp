#include "agent/swarm/project_tokens.hpp"

#include "base/project_labels.hpp"
#include "model/release.hpp"
#include "model/spec_shapes.hpp"

namespace dockherd::agent {

bool is_call_of_own_deploy(const SwarmCall& call) {
  const std::string& project = call.caller.project;
  if (project.empty()) return false;
  if (call.kind == "projects")
    return call.name == project && (call.is("GET", true) || call.is("POST", true, "releases") ||
                                    call.is("POST", true, "rollback"));
  if (call.kind == "swarm")
    return call.is("POST", false, "lookup") ||
           (call.is("POST", false, "deploy") && find_text(call.body, "name") == project);
  if (call.kind != "configs") return false;
  if (call.is("DELETE", true)) return model::is_bundle_name(project, call.name);
  const auto config = model::shaped_file_spec(call.body);
  return call.is("POST", false, "create") && config &&
         model::is_bundle_name(project, find_text(*config, "Name")) &&
         member_at(*config, {"Labels"}) ==
             json{{stack_label, project}, {compose_project_label, project}};
}

}  // namespace dockherd::agent
