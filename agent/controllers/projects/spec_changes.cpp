#include "agent/controllers/projects/spec_changes.hpp"

#include <array>

#include "base/split.hpp"
#include "compose/translation/service_draft.hpp"
#include "engine_api/herd/network_id.hpp"
#include "model/service_extensions.hpp"

namespace dockherd::agent {

namespace {

/// The first whose path begins that of a difference names it.
constexpr auto words_for_paths = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"/Container/Image", "image"},
    {"/Container/Labels/dockherd.project.image", "image"},
    {"/Container/Labels/dockherd.project.files", "local files"},
    {"/Labels/dockherd.service.files", "local files"},
    {"/Container/Labels/dockherd.schedule", "schedule"},
    {"/Labels/dockherd.schedule", "schedule"},
    {"/Container/Labels/dockherd.project.precedes", "its service"},
    {"/Container/Labels", "labels"},
    {"/Container/Command", "entrypoint"},
    {"/Container/Args", "command"},
    {"/Container/Mounts", "volumes"},
    {"/Extension/HostConfig/Binds", "volumes"},
    {"/Labels/dockherd.service.colocate", "volumes"},
    {"/Container/Secrets", "secrets"},
    {"/Container/Configs", "configs"},
    {"/Container/Healthcheck", "healthcheck"},
    {"/Container/Dir", "working_dir"},
    {"/Extension/HostConfig/PortBindings", "ports"},
    {"/Extension/ExposedPorts", "ports"},
    {"/EndpointSpec", "ports"},
    {"/Extension/NetworkingConfig", "networks"},
    {"/TaskTemplate/Networks", "networks"},
    {"/TaskTemplate/Resources", "resources"},
    {"/TaskTemplate/RestartPolicy", "restart"},
    {"/TaskTemplate/Placement", "placement"},
    {"/TaskTemplate/LogDriver", "logging"},
    {"/Labels/dockherd.service.depends-on", "depends_on"},
    {"/Labels/dockherd.service.hooks", "hooks"},
    {"/Labels/dockherd.service.container-name", "container_name"},
    {"/Labels/dockherd.project.default-limits", "resources"},
    {"/Labels/com.docker.compose.project.working_dir", "location of the Compose file"},
    {"/Labels/com.docker.compose.project.config_files", "location of the Compose file"},
    {"/Labels", "labels"},
    {"/UpdateConfig", "update_config"},
    {"/RollbackConfig", "rollback_config"},
    {"/Mode", "mode"},
});

/// Without what the herd adds, and with each part at the top that has words of its own.
json comparable(json spec) {
  json& task = spec["TaskTemplate"];
  task.erase("ForceUpdate");
  json container = std::exchange(task["ContainerSpec"], json());
  for (const auto& [list, id] :
       compose::ComposeKeys{{"Secrets", "SecretID"}, {"Configs", "ConfigID"}}) {
    if (!container.contains(list)) continue;
    for (json& reference : container[list]) reference.erase(id);
  }
  json variables = json::object();
  for (const std::string& variable : strings_in(member_at(container, {"Env"})))
    variables[std::string(halves_of(variable, '=').first)] = variable;
  container["Env"] = std::move(variables);
  json extension = json_or_null(find_text(spec["Labels"], model::container_extension));
  made_object(extension = extension.is_object() ? extension : json::object(), "HostConfig");
  made_object(spec, "Labels").erase(model::container_extension);
  spec["Container"] = std::move(container);
  spec["Extension"] = std::move(extension);
  return spec;
}

std::string word_for_path(const std::string& path) {
  const auto parts = split_at(path, "/");
  if (path.starts_with("/Container/Env/")) return "environment " + std::string(parts[2]);
  for (const auto& [beginning, word] : words_for_paths)
    if (path.starts_with(beginning)) return std::string(word);
  const std::size_t depth = path.starts_with("/Extension/HostConfig/") ? 2 : 1;
  return std::string(parts[std::min(depth, parts.size() - 1)]);
}

}  // namespace

std::set<std::string> changes_between(const json& present, const json& wanted) {
  const json before = comparable(present);
  json after = comparable(wanted);
  if (after["TaskTemplate"].contains("Networks")) {
    for (json& attachment : after["TaskTemplate"]["Networks"])
      attachment["Target"] = engine_api::herd_network_id(find_text(attachment, "Target"));
  }
  const auto replicas_of = [](const json& spec) {
    return std::to_string(amount_at(spec, {"Mode", "Replicated", "Replicas"}));
  };
  std::set<std::string> changes;
  for (const json& difference : json::diff(before, after)) {
    const std::string path = find_text(difference, "path");
    changes.insert(path == "/Mode/Replicated/Replicas"
                       ? "replicas " + replicas_of(before) + " to " + replicas_of(after)
                       : word_for_path(path));
  }
  return changes;
}

}  // namespace dockherd::agent
