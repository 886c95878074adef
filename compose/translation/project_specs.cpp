#include "compose/translation/project_specs.hpp"

#include "base/project_labels.hpp"
#include "base/route_labels.hpp"
#include "base/service_names.hpp"
#include "base/words.hpp"
#include "compose/project_checks.hpp"
#include "compose/translation/colocation.hpp"
#include "compose/translation/compose_container.hpp"
#include "compose/translation/compose_deploy.hpp"
#include "compose/translation/compose_mounts.hpp"
#include "compose/translation/compose_networks.hpp"
#include "compose/translation/data_risks.hpp"
#include "compose/translation/pre_start.hpp"
#include "model/service_extensions.hpp"
#include "model/spec_validation.hpp"

namespace dockherd::compose {

namespace {

constexpr std::size_t most_project_services = 500;

/// A draft has null where a key might have added something.
void drop_nulls(json& value) {
  if (!value.is_structured()) return;
  for (json& member : value) drop_nulls(member);
  if (!value.is_object() || value.empty()) return;
  std::erase_if(value.get_ref<json::object_t&>(),
                [](const auto& each) { return each.second.is_null(); });
  if (value.empty()) value = json();
}

/// The name that it would have in a cluster. It stays when another admin deploys the project.
std::string default_container_name(const ServiceDraft& draft) {
  const std::string name = draft.key + "-1." + draft.names.project();
  const auto present = draft.facts.deployed.find(draft.key);
  if (present != draft.facts.deployed.end() &&
      (present->second.label(model::container_name_extension) + ".").starts_with(name + "."))
    return present->second.label(model::container_name_extension);
  return draft.facts.user.empty() ? name : name + "." + draft.facts.user;
}

void draft_names(ServiceDraft& draft) {
  const json& service = draft.service();
  draft.spec["Name"] = draft.names.of(draft.key);
  json& labels = draft.spec["Labels"] =
      draft.names.labels(member_at(service, {"deploy", "labels"}));
  labels.update(
      {{compose_service_label, draft.key}, {compose_files_label, draft.facts.file_names}});
  labels[project_folder_label] = draft.facts.directory.substr(draft.facts.directory.rfind('/') + 1);
  copy_keys(member_at(service, {"labels"}), labels,
            {{model::schedule_label, model::schedule_label}, {singleton_label, singleton_label}});
  if (!draft.facts.default_limits.empty())
    labels[default_limits_label] = dump_json(draft.facts.default_limits);
  const std::string name = service.contains("container_name") ? find_text(service, "container_name")
                                                              : default_container_name(draft);
  if (service.contains("container_name") || (is_plain_name(name) && !draft.is_global()))
    labels[model::container_name_extension] = name;
}

std::set<std::string> written_paths_in(const json& model) {
  std::set<std::string> paths;
  for (const json& service : member_at(model, {"services"})) {
    for (const json& mount : member_at(service, {"volumes"}))
      if (member_at(mount, {"read_only"}) != true) paths.insert(find_text(mount, "source"));
  }
  return paths;
}

/// The label has a secret's key in the file, and the herd knows its full name.
void draft_auth_secret(ServiceDraft& draft) {
  const std::string key = auth_secret_of(draft.service());
  if (const json& secret = member_at(draft.model, {"secrets", key}); !secret.is_null())
    draft.container()["Labels"][auth_label] = draft.names.of(key, secret);
}

void mark_steps(std::vector<ServiceDraft>& drafts) {
  for (ServiceDraft& step : drafts) {
    const auto service =
        std::ranges::find(drafts, find_text(step.service(), precedes_mark), &ServiceDraft::key);
    if (service != drafts.end())
      step.container()["Labels"][precedes_label] = fingerprint_of(dump_json(service->container()));
  }
}

Result<json> finished(ServiceDraft& draft) {
  draft_auth_secret(draft);
  drop_nulls(draft.extension);
  if (!draft.extension.empty())
    draft.spec["Labels"][model::container_extension] = dump_json(draft.extension);
  drop_nulls(draft.spec);
  auto spec = model::read_service_spec(draft.spec);
  return spec ? spec
              : Error(errc::bad_request, "services." + draft.key + ": " + spec.error().message);
}

Result<void> add_resources(const json& model, const ProjectFacts& facts, const ProjectNames& names,
                           ProjectSpecs& specs) {
  for (const std::string kind : {"networks", "volumes", "secrets", "configs"}) {
    for (const auto& [key, resource] : member_at(model, {kind}).items()) {
      const std::string place = (kind + ".").append(key);
      const bool is_external = member_at(resource, {"external"}) == true;
      // The host of a volume's first container creates it.
      if (kind == "volumes" && !is_external) continue;
      if (is_external) {
        specs.external[kind].insert(names.of(key, resource));
      } else if (kind == "networks") {
        specs.networks.push_back(network_body(names, key, resource));
      } else if (resource.contains("driver") || resource.contains("template_driver")) {
        return Error(errc::bad_request,
                     place + " must not have a driver: the herd does not support drivers");
      } else if (const auto data = facts.contents.find(place); data == facts.contents.end()) {
        continue;  // Only a build has it.
      } else if (data->second.empty()) {
        return Error(errc::bad_request, place + " must not be empty");
      } else {
        specs.files.push_back({kind, names.of(key, resource), data->second,
                               names.labels(member_at(resource, {"labels"}))});
      }
    }
  }
  return {};
}

}  // namespace

ProjectNames names_of_project(const json& model, const ProjectFacts& facts) {
  return {find_text(model, "name"), facts.is_operator ? facts.user : ""};
}

Result<ProjectSpecs> specs_of_project(const json& model, const ProjectFacts& facts) {
  const ProjectNames names = names_of_project(model, facts);
  if (member_at(model, {"services"}).size() > most_project_services)
    return Error(errc::bad_request, "a project must have up to 500 services");
  ProjectSpecs specs;
  if (auto added = add_resources(model, facts, names, specs); !added) return added.error();
  auto local = plan_local_mounts(model, facts, names, specs.remarks);
  if (!local) return local.error();
  const std::set<std::string> written_paths = written_paths_in(model);
  std::vector<ServiceDraft> drafts;
  std::map<std::string, std::string> bundles, keys_by_name;
  for (const std::string& key : services_in_order(model)) {
    ServiceDraft draft{model, facts, names, written_paths, specs.remarks, key};
    if (const auto [other, is_new] = keys_by_name.emplace(names.of(key), key); !is_new)
      return Error(errc::bad_request, "the services " + key + " and " + other->second +
                                          " would both be called " + other->first);
    draft_names(draft);
    Result<void> done = draft_container(draft);
    if (done) done = draft_deploy(draft);
    if (done) done = draft_networks(draft);
    if (done) done = draft_mounts(draft, *local, bundles);
    if (!done) return done.error();
    drafts.push_back(std::move(draft));
  }
  colocate(drafts);
  mark_steps(drafts);
  for (ServiceDraft& draft : drafts) {
    auto spec = finished(draft);
    if (!spec) return spec.error();
    specs.risks[draft.key] = data_risks(draft.service(), model::ServiceSpec(*spec), facts);
    specs.services.push_back(*std::move(spec));
  }
  for (auto& [name, data] : bundles)
    specs.files.push_back({"configs", name, std::move(data), names.labels()});
  for (auto& [source, mount] : *local) {
    if (!mount.volume.empty() && !mount.files.empty()) specs.seeded[mount.volume] = mount;
  }
  return specs;
}

}  // namespace dockherd::compose
