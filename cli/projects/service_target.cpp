#include "cli/projects/service_target.hpp"

#include "base/json_path.hpp"
#include "base/project_labels.hpp"
#include "base/split.hpp"
#include "cli/containers/cluster_members.hpp"
#include "cli/herd/api_calls.hpp"
#include "cli/projects/local_project.hpp"
#include "docker_client/docker_requests.hpp"

namespace dockherd::cli {

namespace {

std::optional<ServiceTarget> target_in_project(HerdClient& herd, const std::string& project,
                                               const std::string& key) {
  const auto name = find_project_name(herd, project);
  auto services = name ? read_project(herd, name->full) : name.error();
  if (!services) return std::nullopt;
  std::erase_if(*services,
                [&key](const ProjectService& each) { return !key.empty() && each.key() != key; });
  if (services->empty()) return std::nullopt;
  return ServiceTarget{*name, key, *std::move(services)};
}

/// An id that happens to begin with "db" does not count.
bool may_be_container(HerdClient& herd, const std::string& name) {
  const auto found =
      call_api(herd, "GET", "/containers/" + docker_client::url_encode(name) + "/json");
  return found ? find_text(*found, "Name").ends_with("/" + name) : !is_not_found(found.error());
}

}  // namespace

Result<ProjectName> find_project_name(HerdClient& herd, const std::string& given) {
  std::string name = given;
  if (name.empty()) {
    const auto files = find_local_project({});
    if (!files) return Error(errc::bad_request, files.error().message + ": name the project");
    name = files->name;
  }
  const auto full = own_project_name(herd, name);
  if (!full) return full.error();
  return ProjectName{name, *full};
}

std::optional<ServiceTarget> find_service_target(HerdClient& herd, const std::string& reference) {
  const auto [project, key] = halves_of(reference, '/');
  if (project.empty() || reference.ends_with('/')) return std::nullopt;
  if (key.empty()) {
    if (auto local = target_in_project(herd, "", reference)) return local;
  } else if (may_be_host(herd, project)) {
    return std::nullopt;
  }
  return target_in_project(herd, std::string(project), std::string(key));
}

std::vector<ServiceTarget> take_service_targets(HerdClient& herd,
                                                std::vector<std::string>& references) {
  std::vector<ServiceTarget> targets;
  if (references.empty()) {
    if (auto local = target_in_project(herd, "", "")) targets.push_back(*std::move(local));
    return targets;
  }
  // One request rules out most names. If it fails, the command's own request will say why.
  const auto all = read_project_specs(herd, "");
  if (!all) return targets;
  std::erase_if(references, [&](const std::string& reference) {
    const auto may_mean = [&reference](const ProjectService& each) {
      return each.key() == halves_of(reference, '/', reference).second ||
             each.spec.project.starts_with(reference);
    };
    auto target =
        std::ranges::any_of(*all, may_mean) ? find_service_target(herd, reference) : std::nullopt;
    if (!target || (reference.find('/') == reference.npos && may_be_container(herd, reference)))
      return false;
    targets.push_back(*std::move(target));
    return true;
  });
  return targets;
}

std::vector<std::string> with_services_resolved(HerdClient& herd,
                                                std::vector<std::string> references) {
  const auto files = find_local_project({});
  const auto project = files ? load_local_project(*files) : files.error();
  for (std::string& reference : references) {
    if (!project) break;
    const json& services = member_at(project->model, {"services"});
    if ((!services.contains(reference) &&
         !services.contains(reference.substr(0, reference.rfind('-')))) ||
        may_be_container(herd, reference))
      continue;
    const std::string member = files->name + "/" + reference;
    if (std::string found = with_members_resolved(herd, {member}).front(); found != member)
      reference = std::move(found);
  }
  return with_members_resolved(herd, std::move(references));
}

}  // namespace dockherd::cli
