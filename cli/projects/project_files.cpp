#include "cli/projects/project_files.hpp"

#include "cli/herd/api_calls.hpp"
#include "cli/projects/project_changes.hpp"
#include "model/service_extensions.hpp"
#include "trust/base64.hpp"

namespace dockherd::cli {

namespace {

json body_of_file(const compose::ProjectFile& file) {
  return {{"Name", file.name}, {"Labels", file.labels}, {"Data", trust::to_base64(file.data)}};
}

}  // namespace

Result<void> check_is_own(const json& thing, const std::string& caller) {
  const std::string owner = find_text(thing, "Operator");
  if (owner.empty() || owner == caller) return {};
  return Error(errc::declined, text_at(thing, {"Spec", "Name"}) + " belongs to the operator " +
                                   owner + ": remove it, or give the project another name with -p");
}

Result<void> StoredProjectFiles::read(const std::string& caller) {
  for (const std::string kind : {"secrets", "configs"}) {
    auto all =
        call_api(herd_, "GET", "/" + kind + "?" + with_labels({project_selector(names_.full())}));
    if (!all) return all.error();
    for (json& file : *all) {
      if (auto own = check_is_own(file, caller); !own) return own;
      const std::string name = text_at(file, {"Spec", "Name"});
      known_[kind][name] = std::move(file);
    }
  }
  return {};
}

Result<json> StoredProjectFiles::send_update(const compose::ProjectFile& file,
                                             const std::string& query) {
  const json& known = known_[file.kind][file.name];
  return call_api(herd_, "POST",
                  "/" + file.kind + "/" + find_text(known, "ID") + "/update?version=" +
                      std::to_string(amount_at(known, {"Version", "Index"})) + query,
                  body_of_file(file));
}

Result<StoredProjectFiles::Step> StoredProjectFiles::step_for(const compose::ProjectFile& file) {
  const auto known = known_[file.kind].find(file.name);
  if (known == known_[file.kind].end()) return Step::create;
  if (member_at(known->second, {"Spec", "Labels"}) != file.labels) return Step::update;
  if (file.kind == "configs") return config(file.name) == file.data ? Step::none : Step::update;
  const auto answer = send_update(file, "&dry-run=1");
  if (!answer) return about(file.name, answer.error());
  return member_at(*answer, {"Changed"}) == true ? Step::update : Step::none;
}

Result<void> StoredProjectFiles::store(const compose::ProjectFile& file, Step step) {
  if (step == Step::none) return {};
  const auto answer = step == Step::update ? send_update(file, "")
                                           : call_api(herd_, "POST", "/" + file.kind + "/create",
                                                      body_of_file(file));
  if (!answer) return about(file.name, answer.error());
  return {};
}

std::string StoredProjectFiles::config(const std::string& name) const {
  const auto configs = known_.find("configs");
  if (configs == known_.end() || !configs->second.contains(name)) return "";
  return trust::from_base64(text_at(configs->second.at(name), {"Spec", "Data"})).value_or("");
}

std::set<std::string> StoredProjectFiles::seeded_volumes() {
  std::set<std::string> volumes;
  for (const auto& [name, config] : known_["configs"])
    volumes.insert(text_at(config, {"Spec", "Labels", seeded_volume_label}));
  volumes.erase("");
  return volumes;
}

void StoredProjectFiles::remove_old_bundles(const ProjectServices& present) {
  std::set<std::string> needed;
  for (const ProjectService& each : present) {
    for (const char* spec : {"Spec", "PreviousSpec"}) {
      for (const json& parts :
           json_or_null(text_at(each.service, {spec, "Labels", model::files_extension})))
        for (std::string& name : strings_in(parts)) needed.insert(std::move(name));
    }
  }
  // The herd refuses those that a task still has. They go the next time.
  for (const auto& [name, config] : known_["configs"]) {
    if (is_bundle(name) && !needed.contains(name))
      call_api(herd_, "DELETE", "/configs/" + find_text(config, "ID"));
  }
}

}  // namespace dockherd::cli
