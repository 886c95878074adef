#include "compose/translation/project_facts.hpp"

#include "base/project_labels.hpp"
#include "compose/translation/service_draft.hpp"
#include "model/default_limits.hpp"
#include "model/service_extensions.hpp"

namespace dockherd::compose {

ProjectImage project_image(std::string name, const json& inspection) {
  // Only what is the same in both of Docker's image stores, which give an image different ids.
  json same = json::array({member_at(inspection, {"RootFS", "Layers"})});
  for (const char* member : {"Env", "Cmd", "Entrypoint", "User", "WorkingDir", "Labels", "Volumes",
                             "ExposedPorts", "Healthcheck", "StopSignal"}) {
    const json& value = member_at(inspection, {"Config", member});
    const bool is_unset = value.is_string() ? value.get<std::string>().empty() : value.empty();
    same.push_back(is_unset ? json() : value);
  }
  ProjectImage image{std::move(name), fingerprint_of(dump_json(same))};
  for (const auto& [path, unused] : member_at(inspection, {"Config", "Volumes"}).items())
    image.volumes.push_back(path);
  return image;
}

std::string volume_of_first_slot(std::string name) {
  if (const std::size_t slot = name.find("{{.Task.Slot}}"); slot != name.npos)
    name.replace(slot, name.npos, "1");
  return name;
}

std::set<std::string> keep_facts_of(const model::ServiceSpec& spec, ProjectFacts& facts) {
  // Otherwise one more replica would replace the containers of all other services.
  const json limits = json_or_null(spec.label(default_limits_label));
  if (limits.is_object() && limits.size() == facts.default_limits.size())
    facts.default_limits = limits;
  facts.deployed[spec.key] = spec;
  std::set<std::string> volumes;
  for (const model::TaskMount& mount : spec.volumes) {
    std::string name = volume_of_first_slot(mount.source);
    if (mount.is_one_file) facts.volumes_of_one_file.insert(name);
    volumes.insert(std::move(name));
  }
  return volumes;
}

json default_limits_of_project(const trust::Quota& quota, const json& model) {
  constexpr std::int64_t most_counted = 1'000'000;
  std::int64_t containers = 0;
  for (const json& service : member_at(model, {"services"}))
    containers += std::clamp<std::int64_t>(replicas_in(service), 1, most_counted);
  json limits;
  copy_keys(model::default_limits(quota, 2 * std::max<std::int64_t>(containers, 1)), limits,
            {{"NanoCpus", "NanoCPUs"}, {"Memory", "MemoryBytes"}});
  return limits;
}

}  // namespace dockherd::compose
