#include "model/service_spec.hpp"

#include <algorithm>

#include "base/project_labels.hpp"
#include "base/split.hpp"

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

std::vector<VolumeMount> named_volumes_in(const json& mounts) {
  std::vector<VolumeMount> volumes;
  for (const json& mount : mounts) {
    std::string name = find_text(mount, "Source");
    if (find_text(mount, "Type") != "volume" || name.empty()) continue;
    const json& options = member_at(mount, {"VolumeOptions"});
    volumes.push_back({std::move(name), member_at(mount, {"ReadOnly"}) != true,
                       options.contains("Subpath"),
                       member_at(options, {"Labels"}).contains(compose_project_label)});
  }
  return volumes;
}

}  // namespace

ServiceSpec::ServiceSpec(json validated) : body(std::move(validated)), settings(settings_of(body)) {
  const json& container = member_at(task(), {"ContainerSpec"});
  name = find_text(body, "Name");
  labels = labels_in(member_at(body, {"Labels"}));
  container_labels = labels_in(member_at(container, {"Labels"}));
  project = label(stack_label);
  key = labels.contains(compose_service_label)
            ? label(compose_service_label)
            : name.substr(name.starts_with(project + "_") ? project.size() + 1 : 0);
  for (const auto& [kind, unused] : member_at(body, {"Mode"}).items()) mode = kind;
  image = find_text(container, "Image");
  force_update = amount_at(task(), {"ForceUpdate"});
  dependencies = dependencies_in(label(depends_on_extension));
  volumes = named_volumes_in(member_at(container, {"Mounts"}));
  for (const json& port : member_at(body, {"EndpointSpec", "Ports"})) {
    if (const std::uint64_t number = amount_at(port, {"PublishedPort"});
        number != 0 && find_text(port, "PublishMode") != "host")
      ingress_ports.insert(std::to_string(number) + "/" + find_text(port, "Protocol"));
  }
  for (const json& secret : member_at(container, {"Secrets"}))
    files.insert("secret/" + find_text(secret, "SecretName"));
  for (const json& config : member_at(container, {"Configs"}))
    files.insert("config/" + find_text(config, "ConfigName"));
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
  const auto found = container_labels.find(std::string(label_key));
  return found == container_labels.end() || found->second.empty() ? label(label_key)
                                                                  : found->second;
}

bool ServiceSpec::depends_on(const std::string& service) const {
  return std::ranges::find(dependencies, service, &Dependency::service) != dependencies.end();
}

}  // namespace dockherd::model
