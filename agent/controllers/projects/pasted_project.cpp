#include "agent/controllers/projects/pasted_project.hpp"

#include "base/json_path.hpp"
#include "base/project_labels.hpp"
#include "base/text.hpp"
#include "compose/translation/compose_networks.hpp"
#include "compose/translation/pre_start.hpp"
#include "compose/translation/project_release.hpp"
#include "docker_client/docker_requests.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_pasted_bytes = 128u << 10;
/// As its compose_files_label. The web UI offers to edit the projects that have it.
constexpr const char* pasted_file = "web-ui.yaml";

Error needs_up(const std::string& what) {
  return bad_field("file",
                   what + " needs the files of your machine: deploy it with \"dockherd up\"");
}

Result<void> read_pasted_facts(const json& model, const json& request,
                               compose::ProjectFacts& facts) {
  facts.directory = "/";
  facts.file_names = pasted_file;
  facts.links_networks = facts.serves_ports = member_at(request, {"links_networks"}) != false;
  for (std::string& name : strings_in(member_at(request, {"volumes"})))
    facts.volumes.insert(std::move(name));
  for (const auto& [name, network] : member_at(request, {"networks"}).items())
    facts.networks[name] = network.contains("Ranges");
  if (!compose::local_sources_in(model).empty()) return needs_up("a mount that begins with . or ~");
  if (model.contains("x-dockherd")) return needs_up("a cluster");
  for (const auto& [key, service] : model["services"].items()) {
    if (!service.contains("image")) return needs_up("services." + key + ".build");
    if (service.contains("x-dockherd")) return needs_up("a cluster");
    const std::string image = service["image"];
    if (const json& inspection = member_at(request, {"images", image}); inspection.is_object())
      facts.images[key] = compose::project_image(image, inspection);
  }
  for (const std::string kind : {"secrets", "configs"}) {
    for (const auto& [key, resource] : member_at(model, {kind}).items()) {
      const std::string place = (kind + ".").append(key);
      if (member_at(resource, {"external"}) == true) continue;
      if (!resource.contains("content")) return needs_up(place);
      facts.contents[place] = find_text(resource, "content");
    }
  }
  return {};
}

json plan_step(std::string text, const char* method, std::string path, json body = {}) {
  return {{"text", std::move(text)},
          {"method", method},
          {"path", std::move(path)},
          {"body", std::move(body)}};
}

void add_preparations(const json& model, const compose::ProjectSpecs& specs,
                      const compose::ProjectFacts& facts, PastedRelease& release) {
  json& plan = release.description;
  std::set<std::string> images;
  for (const auto& [key, service] : model["services"].items()) {
    const std::string image = service["image"];
    if (!images.insert(image).second || facts.images.contains(key)) continue;
    release.missing_images.insert(image);
    const bool has_tag = image.find_first_of(":@", image.rfind('/') + 1) != image.npos;
    plan["steps"].push_back(
        plan_step("pull " + image, "POST",
                  "images/create?fromImage=" +
                      docker_client::url_encode(has_tag ? image : image + ":latest")));
  }
  plan["images"] = images;
  for (const json& body : specs.networks) {
    const std::string name = body["Name"];
    plan["networks"].push_back(name);
    if (facts.networks.contains(name)) continue;
    release.missing_networks.push_back(body);
    plan["steps"].push_back(
        plan_step("create the network " + name, "POST", "networks/create", body));
  }
  for (json& step : plan["steps"]) step["prepares"] = true;
}

}  // namespace

Result<PastedProject> read_pasted_project(const json& request, const trust::Quota& quota,
                                          compose::ProjectFacts& facts) {
  const std::string text = find_text(request, "file");
  if (text.empty() || text.size() > most_pasted_bytes)
    return bad_field("file", "file must be the text of a Compose file, up to 128 KiB");
  const compose::Path path = compose::Path("/") / pasted_file;
  // Once for its name and once for the rest: a file that names itself could be read a thousand
  // times.
  bool may_be_read = true;
  const compose::FileReader read = [&](const compose::Path& file) -> Result<std::string> {
    if (file == path && std::exchange(may_be_read, false)) return text;
    return Error(errc::not_found, needs_up(file.relative_path()).message);
  };
  compose::ProjectOptions options;
  options.files = {path};
  options.name = find_text(request, "name");
  const auto files = compose::find_project_files(options, "/", {}, read);
  if (files && !files->is_named)
    return bad_field("name", "name is required, because the file does not name the project");
  may_be_read = true;
  auto project = files ? compose::load_project(*files, read) : files.error();
  if (!project) {
    std::string message = project.error().message;
    if (message.starts_with(path.string())) message.replace(0, path.string().size(), "the file");
    return bad_field("file", std::move(message));
  }
  if (auto done = compose::expand_pre_start(project->model); !done)
    return bad_field("file", done.error().message);
  if (auto done = read_pasted_facts(project->model, request, facts); !done) return done.error();
  facts.default_limits = compose::default_limits_of_project(quota, project->model);
  return PastedProject{*std::move(project), text, member_at(request, {"networks"})};
}

Result<PastedRelease> release_of_pasted_project(const PastedProject& project,
                                                const compose::ProjectFacts& facts) {
  auto specs = compose::specs_of_project(project.model, facts);
  if (!specs) return bad_field("file", specs.error().message);
  if (specs->services.empty()) return bad_field("file", "the file has no services");
  for (const std::string& volume : specs->external["volumes"]) {
    if (!facts.volumes.contains(volume))
      return bad_field("file",
                       "the volume " + volume + " is external, and the herd does not have it");
  }
  const compose::ProjectNames names = compose::names_of_project(project.model, facts);
  specs->remarks.insert(project.warnings.begin(), project.warnings.end());
  for (const json& body : specs->networks) {
    if (auto same = compose::check_network_is_as_asked(
            member_at(project.networks, {find_text(body, "Name")}), body);
        !same)
      return bad_field("file", same.error().message);
  }
  PastedRelease release;
  release.description = {{"name", names.full()},
                         {"networks", specs->external["networks"]},
                         {"steps", json::array()},
                         {"remarks", specs->remarks}};
  for (const auto& [key, risks] : specs->risks)
    std::ranges::copy(risks, std::back_inserter(release.data_risks));
  add_preparations(project.model, *specs, facts, release);
  // The web UI offers it for the next edit.
  specs->files.push_back({"configs", names.of("compose-file"), project.text, names.labels()});
  release.request = compose::release_of(*specs, names, facts);
  release.request.dry_run = true;
  return release;
}

json describe_pasted_release(PastedRelease release, const model::ReleasePlan& plan) {
  json description = std::move(release.description);
  std::vector<std::string> changes;
  changes.reserve(plan.changes.size());
  for (const model::ReleaseChange& change : plan.changes) {
    const std::string imperative = change.verb.substr(0, change.verb.size() - 1);
    changes.push_back(imperative + " " + change.subject +
                      (change.details.empty() ? "" : ": " + change.details));
  }
  for (const std::string& warning : plan.warnings) description["remarks"].push_back(warning);
  description["changes"] = changes;
  description["risks"] = plan.risks;
  release.request.dry_run = false;
  release.request.accepts_risks = !plan.risks.empty();
  if (!changes.empty())
    description["steps"].push_back(
        plan_step(join(changes, "; "), "POST",
                  "projects/" + find_text(description, "name") + "/releases", release.request));
  return description;
}

}  // namespace dockherd::agent
