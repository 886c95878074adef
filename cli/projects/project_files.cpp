#include "cli/projects/project_files.hpp"

#include "cli/containers/project_view.hpp"
#include "cli/herd/api_calls.hpp"
#include "cli/output/time_text.hpp"
#include "model/release.hpp"
#include "trust/base64.hpp"

namespace dockherd::cli {

Result<void> StoredProjectFiles::read(const std::string& full_name, const std::string& caller) {
  project_ = full_name;
  const auto all = call_api(herd_, "GET", "/configs?" + with_labels({project_selector(full_name)}));
  if (!all) return all.error();
  for (const json& file : *all) {
    if (!file.contains("Operator") || file["Operator"] == caller)
      known_[text_at(file, {"Spec", "Name"})] = file;
  }
  return {};
}

Result<void> StoredProjectFiles::store(const compose::ProjectFile& file) {
  if (config(file.name) == file.data) return {};
  std::string target = "/configs/create";
  if (const auto known = known_.find(file.name); known != known_.end())
    target = "/configs/" + find_text(known->second, "ID") +
             "/update?version=" + std::to_string(amount_at(known->second, {"Version", "Index"}));
  const std::string data = trust::to_base64(file.data);
  const auto answer = call_api(herd_, "POST", target,
                               {{"Name", file.name}, {"Labels", file.labels}, {"Data", data}});
  if (answer) return {};
  // Another `up` may have stored the same.
  if (const auto stored = call_api(herd_, "GET", "/configs/" + file.name);
      stored && text_at(*stored, {"Spec", "Data"}) == data)
    return {};
  return about(file.name, answer.error());
}

std::string StoredProjectFiles::config(const std::string& name) const {
  if (!known_.contains(name)) return "";
  return trust::from_base64(text_at(known_.at(name), {"Spec", "Data"})).value_or("");
}

std::set<std::string> StoredProjectFiles::seeded_volumes() const {
  std::set<std::string> volumes;
  for (const auto& [name, config] : known_)
    volumes.insert(text_at(config, {"Spec", "Labels", model::seeded_volume_label}));
  volumes.erase("");
  return volumes;
}

void StoredProjectFiles::remove_bundles_except(const std::set<std::string>& needed) {
  for (const auto& [name, config] : known_) {
    // A recent one may belong to another `up` that is waiting for its turn.
    const std::chrono::nanoseconds age(now_nano() -
                                       read_timestamp(find_text(config, "CreatedAt")).value_or(0));
    if (age > std::chrono::minutes(15) && model::is_bundle_name(project_, name) &&
        !needed.contains(name))
      call_api(herd_, "DELETE", "/configs/" + name);
  }
}

}  // namespace dockherd::cli
