#include "model/service_spec.hpp"

#include <algorithm>

#include "base/project_labels.hpp"
#include "base/split.hpp"
#include "model/served_container.hpp"

namespace dockherd::model {

namespace {

std::vector<Dependency> dependencies_in(const std::string& label) {
  using enum Dependency::Condition;
  std::vector<Dependency> dependencies;
  for (const std::string_view item : split_at(label, ",")) {
    const auto [service, condition] = halves_of(item, ':');
    dependencies.push_back({std::string(service), condition == "service_completed_successfully"
                                                      ? completed
                                                  : condition == "service_healthy" ? healthy
                                                                                   : started});
  }
  return dependencies;
}

}  // namespace

ServiceSpec::ServiceSpec(json validated)
    : body(std::move(validated)),
      task(member_at(body, {"TaskTemplate"})),
      settings(settings_of(body)) {
  name = find_text(body, "Name");
  labels = labels_in(member_at(body, {"Labels"}));
  project = label(stack_label);
  key = labels.contains(compose_service_label)
            ? label(compose_service_label)
            : name.substr(name.starts_with(project + "_") ? project.size() + 1 : 0);
  for (const auto& [kind, unused] : member_at(body, {"Mode"}).items()) mode = kind;
  force_update = amount_at(task.body, {"ForceUpdate"});
  dependencies = dependencies_in(label(depends_on_extension));
  std::ranges::copy_if(task.mounts, std::back_inserter(volumes), &TaskMount::is_named_volume);
  for (const json& port : member_at(body, {"EndpointSpec", "Ports"}))
    ports.push_back(port.get<PortConfig>());
  for (const FileReference& file : task.files) files.insert(file.key);
  for (const json& parts : extension_json(labels, files_extension)) {
    for (std::string& part : strings_in(parts)) bundles.insert(std::move(part));
  }
}

ServiceSpec ServiceSpec::with(const std::function<void(json& body)>& edit) const {
  json changed = body;
  edit(changed);
  return ServiceSpec(std::move(changed));
}

std::string ServiceSpec::label(std::string_view label_key) const {
  const auto found = labels.find(std::string(label_key));
  return found == labels.end() ? "" : found->second;
}

std::string ServiceSpec::task_label(std::string_view label_key) const {
  const std::string own = task.label(label_key);
  return own.empty() ? label(label_key) : own;
}

bool ServiceSpec::has_clients() const {
  return !ports.empty() || !task_label(web_label).empty();
}

bool ServiceSpec::depends_on(const std::string& service) const {
  return std::ranges::find(dependencies, service, &Dependency::service) != dependencies.end();
}

}  // namespace dockherd::model
