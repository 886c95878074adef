#include "agent/controllers/projects/release_plan.hpp"

#include "agent/controllers/projects/service_status.hpp"
#include "agent/controllers/projects/spec_changes.hpp"
#include "base/project_labels.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "compose/translation/pre_start.hpp"
#include "model/service_extensions.hpp"

namespace dockherd::agent {

namespace {

/// Without the ids that the herd has filled in.
model::ReleaseService as_requested(const ObservedService& observed) {
  json spec = observed.record->spec.body;
  json& task = spec["TaskTemplate"];
  auto networks = observed.record->current().networks;
  if (task.contains("Networks")) {
    for (json& attachment : task["Networks"])
      attachment["Target"] = networks[find_text(attachment, "Target")];
  }
  for (const std::string kind : {"Secret", "Config"}) {
    if (!task["ContainerSpec"].contains(kind + "s")) continue;
    for (json& reference : task["ContainerSpec"][kind + "s"]) reference.erase(kind + "ID");
  }
  return {model::ServiceSpec(std::move(spec)), observed.registry_auth};
}

void add_after_dependencies(const std::string& name, ObservedServices& left,
                            ReleaseContents& contents) {
  const auto service = left.extract(name);
  if (!service) return;
  for (const model::Dependency& dependency : service.mapped().record->spec.dependencies)
    add_after_dependencies(dependency.service, left, contents);
  contents.services.push_back(as_requested(service.mapped()));
}

/// The `pre_start` steps of a service stay if it does.
bool is_kept(const model::ServiceSpec& spec, const model::ReleaseRequest& request) {
  const bool is_step = spec.task.labels.contains(compose::precedes_label);
  const std::string key =
      is_step ? spec.key.substr(0, spec.key.rfind(compose::step_suffix)) : spec.key;
  return request.keep.contains(key) &&
         std::ranges::none_of(request.services, [&key](const model::ReleaseService& each) {
           return each.spec.key == key;
         });
}

void choose_file_versions(ReleaseContents& contents, const ObservedProject& observed,
                          std::int64_t now) {
  for (const auto& [key, file] : contents.files) {
    std::int64_t& version = contents.file_versions[key] = now;
    if (const auto before = observed.files.find(key); before != observed.files.end())
      version = before->second.file.data == file.data ? before->second.version
                                                      : std::max(now, before->second.version + 1);
  }
}

std::set<std::string> one_off_services_of(const ReleaseContents& contents) {
  std::set<std::string> names;
  for (const model::ReleaseService& service : contents.services)
    names.merge(one_off_services_in(service.spec));
  return names;
}

}  // namespace

ReleaseContents snapshot_of(const ObservedProject& observed) {
  ReleaseContents contents;
  ObservedServices left = observed.services;
  for (const auto& [name, service] : observed.services) {
    add_after_dependencies(name, left, contents);
    if (service.has_completed()) contents.skipped.insert(name);
    const auto& networks = service.record->current().network_definitions;
    contents.networks.insert(networks.begin(), networks.end());
  }
  for (const auto& [key, each] : observed.files) {
    contents.files[key] = each.file;
    contents.file_versions[key] = each.version;
  }
  return contents;
}

ReleaseContents contents_for_request(const model::ReleaseRequest& request,
                                     const ObservedProject& observed, std::int64_t now,
                                     std::vector<std::string>& warnings) {
  ReleaseContents contents;
  contents.services = request.services;
  for (const model::ReleaseFile& file : request.files) contents.files[file.key()] = file;
  const std::string compose_files = request.services.front().spec.label(compose_files_label);
  for (const auto& [name, service] : observed.services) {
    if (contents.find(name) != nullptr) {
      if (service.status.state == model::ServiceState::failed) contents.retried.insert(name);
      continue;
    }
    if (!is_kept(service.record->spec, request)) {
      // With other files, as with one of several -f, the user may not mean to remove the rest.
      if (request.remove_orphans ||
          service.record->spec.label(compose_files_label) == compose_files) {
        contents.removed.insert(name);
        continue;
      }
      warnings.push_back(service.status.key +
                         " comes from other files, and is kept: use --remove-orphans to remove it");
    }
    contents.services.push_back(as_requested(service));
    for (const auto& [key, version] : service.record->current().files) {
      if (observed.files.contains(key)) contents.files.emplace(key, observed.files.at(key).file);
    }
  }
  choose_file_versions(contents, observed, now);
  return contents;
}

ReleaseContents contents_for_rollback(ReleaseContents earlier,
                                      const std::set<std::string>& completed,
                                      const ObservedProject& observed, std::int64_t now) {
  earlier.skipped = completed;
  ReleaseContents contents = fallback_from(snapshot_of(observed), std::move(earlier));
  choose_file_versions(contents, observed, now);
  for (model::ReleaseService& service : contents.services) {
    const auto present = observed.services.find(service.name());
    if (present == observed.services.end()) continue;
    if (present->second.status.state == model::ServiceState::failed)
      contents.retried.insert(service.name());
    // The old credentials may have been revoked.
    if (!present->second.registry_auth.empty() &&
        present->second.record->registry == registry_of(service.spec.task.image))
      service.registry_auth = present->second.registry_auth;
  }
  return contents;
}

ReleaseContents fallback_from(const ReleaseContents& failed, ReleaseContents earlier) {
  earlier.retried.clear();
  earlier.removed.clear();
  earlier.watches_all = false;
  earlier.skipped.merge(one_off_services_of(earlier));
  const std::set<std::string> one_offs = one_off_services_of(failed);
  for (const model::ReleaseService& service : failed.services) {
    if (earlier.find(service.name()) != nullptr) continue;
    earlier.removed.insert(service.name());
    if (one_offs.contains(service.name())) earlier.skipped.insert(service.name());
  }
  return earlier;
}

void keep_manual_scaling(ReleaseContents& target, const ReleaseContents& deployed,
                         const ObservedServices& services) {
  for (model::ReleaseService& service : target.services) {
    const model::ReleaseService* const before = deployed.find(service.name());
    if (before == nullptr || !services.contains(service.name())) continue;
    const model::ServiceSpec& now = services.at(service.name()).record->spec;
    if (!now.is_replicated() || !service.spec.is_replicated() ||
        (before->spec.is_replicated() && now.settings.replicas == before->spec.settings.replicas))
      continue;
    const std::string stopped = now.label(model::stopped_replicas_label);
    service.spec = service.spec.with([&](json& body) {
      body["Mode"]["Replicated"]["Replicas"] = now.settings.replicas;
      body["Labels"].erase(model::stopped_replicas_label);
      if (!stopped.empty()) body["Labels"][model::stopped_replicas_label] = stopped;
    });
  }
}

std::set<std::string> changes_of_service(const ReleaseContents& contents,
                                         const model::ServiceSpec& spec, const Service& service) {
  std::set<std::string> changes = changes_between(service.spec.body, spec.body);
  if (contents.retried.contains(service.name)) changes.insert("it had failed");
  for (const auto& [key, version] : service.current().files) {
    const auto wanted = contents.file_versions.find(key);
    if (wanted != contents.file_versions.end() && wanted->second != version)
      changes.emplace(halves_of(key, '/').second);
  }
  return changes;
}

std::vector<model::ReleaseChange> plan_release(const ReleaseContents& contents,
                                               const ObservedProject& observed) {
  std::vector<model::ReleaseChange> plan;
  for (const auto& [key, file] : contents.files) {
    const auto before = observed.files.find(key);
    if (before == observed.files.end() || before->second.file != file)
      plan.push_back(
          {file.kind + " " + file.name, before == observed.files.end() ? "created" : "updated"});
  }
  for (const auto& [name, service] : observed.services) {
    if (contents.find(name) == nullptr) plan.push_back({service.status.key, "removed"});
  }
  for (const model::ReleaseService& service : contents.services) {
    const std::string& key = service.spec.key;
    const auto before = observed.services.find(service.name());
    if (before == observed.services.end()) {
      plan.push_back({key, "created"});
    } else if (const auto changes =
                   changes_of_service(contents, service.spec, *before->second.record);
               !changes.empty()) {
      plan.push_back({key, "updated",
                      contents.skipped.contains(service.name())
                          ? "without running it again"
                          : shortened(join({changes.begin(), changes.end()}), 300)});
    }
  }
  return plan;
}

void keep_unpublished_versions(ReleaseContents& contents, const ReleaseContents& failed,
                               const ObservedProject& observed) {
  for (const auto& [key, file] : failed.files) {
    if (!contents.files.contains(key) || !observed.files.contains(key) ||
        contents.files.at(key).data != file.data)
      continue;
    const ObservedFile& published = observed.files.at(key);
    if (published.file.data != file.data && published.version < failed.file_versions.at(key))
      contents.file_versions[key] = failed.file_versions.at(key);
  }
}

}  // namespace dockherd::agent
