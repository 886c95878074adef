#include "agent/controllers/services/compose_duplicates.hpp"

#include <fmt/format.h>

#include "agent/controllers/services/task_body.hpp"
#include "agent/network/name_lookup.hpp"
#include "base/project_labels.hpp"
#include "base/service_names.hpp"
#include "model/service_extensions.hpp"

namespace dockherd::agent {

ComposeContainer compose_container_in(const json& body) {
  const json& labels = member_at(body, {"Labels"});
  if (!labels.contains(compose_one_off_label) || labels.contains(service_task_label)) return {};
  ComposeContainer container{find_text(labels, compose_service_label),
                             volume_mounts_in(body, true)};
  container.project = project_in(labels);
  if (find_text(labels, compose_one_off_label) != "True") return container;
  container.command = strings_in(member_at(body, {"Entrypoint"}));
  for (std::string& word : strings_in(member_at(body, {"Cmd"})))
    container.command.push_back(std::move(word));
  return container;
}

Result<void> check_no_duplicate(const ComposeContainer& container, const Service& service) {
  const TaskRevision& revision = service.current();
  const model::ServiceLabels& labels = revision.service_labels;
  const bool is_same =
      model::extension_text(labels, compose_service_label) == container.service ||
      service.name == model::extension_text(labels, stack_label) + "_" + container.service;
  if (container.service.empty() || !is_same || service.is_removed || !service.is_active())
    return {};
  if (!container.command.empty() && container.command != revision.task.command) return {};
  // Unrelated projects may well share a folder.
  const bool is_same_project = container.project == model::extension_text(labels, stack_label);
  for (const auto& [volume, is_writable] :
       volume_mounts_in(mounts_body_of(revision), is_same_project)) {
    const auto mount = container.volumes.find(volume);
    if (!is_writable || mount == container.volumes.end() || !mount->second) continue;
    Error error(
        errc::docker_refused,
        fmt::format("the service {} already runs on {}, and a second copy could corrupt its "
                    "data. Use \"dockherd up\" to deploy, and \"dockherd exec\" to run a command",
                    service.name, volume));
    error.docker_status = 409;
    return error;
  }
  return {};
}

}  // namespace dockherd::agent
