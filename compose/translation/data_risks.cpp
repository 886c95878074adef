#include "compose/translation/data_risks.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <filesystem>

#include "base/text.hpp"
#include "compose/project_loader.hpp"

namespace dockherd::compose {

namespace {

using VolumesByTarget = std::map<std::string, std::string>;

/// The volumes that tie its first container to one host, by their paths in that container.
VolumesByTarget local_volumes_of(const model::ServiceSpec& spec) {
  VolumesByTarget by_target;
  const json& written = member_at(spec.task.container(), {"Mounts"});
  for (std::size_t i = 0; i < spec.task.mounts.size() && !spec.settings.is_global; ++i) {
    const model::TaskMount& mount = spec.task.mounts[i];
    const std::string name = volume_of_first_slot(mount.source);
    if (mount.is_named_volume() && mount.is_local && !name.contains("{{"))
      by_target[find_text(written.at(i), "Target")] = name;
  }
  return by_target;
}

/// The herd knows the host of a volume that a deployed service mounts, even while that is away.
bool is_new_volume(const std::string& name, const ProjectFacts& facts) {
  const auto is_it = [&name](const model::TaskMount& mount) {
    return volume_of_first_slot(mount.source) == name;
  };
  return !facts.volumes.contains(name) &&
         std::ranges::none_of(facts.deployed, [&is_it](const auto& each) {
           return std::ranges::any_of(each.second.volumes, is_it);
         });
}

/// The volume that was mounted at `target`. Otherwise one that was mounted above or below it and is
/// no longer mounted. Empty if there is none.
std::string replaced_volume(const std::string& target, const VolumesByTarget& before,
                            const VolumesByTarget& after) {
  if (before.contains(target)) return before.at(target);
  for (const auto& [path, name] : before) {
    const bool is_nested = path.starts_with(target + "/") || target.starts_with(path + "/");
    if (is_nested && !std::ranges::contains(after, name, &VolumesByTarget::value_type::second))
      return name;
  }
  return "";
}

/// Files beside the Compose file that the deployed service has, and that are not there now.
std::vector<std::string> missing_files_of(const json& service, const model::ServiceSpec& deployed,
                                          const model::ServiceSpec& wanted,
                                          const ProjectFacts& facts) {
  const json before = model::extension_json(deployed.labels, model::files_extension),
             after = model::extension_json(wanted.labels, model::files_extension);
  std::vector<std::string> paths;
  for (const json& mount : member_at(service, {"volumes"})) {
    const std::string source = find_text(mount, "source"), target = find_text(mount, "target");
    const auto files = facts.local_files.find(source);
    const bool is_missing = files == facts.local_files.end() || files->second.empty();
    if (mount.contains(local_mark) && is_missing && before.contains(target) &&
        before[target] != member_at(after, {target}))
      paths.push_back(std::filesystem::path(source).lexically_relative(facts.directory));
  }
  return paths;
}

}  // namespace

std::vector<std::string> data_risks(const json& service, const model::ServiceSpec& wanted,
                                    const ProjectFacts& facts) {
  std::vector<std::string> risks;
  const auto found = facts.deployed.find(wanted.key);
  const model::ServiceSpec none, &deployed = found == facts.deployed.end() ? none : found->second;
  const VolumesByTarget before = local_volumes_of(deployed), after = local_volumes_of(wanted);
  for (const auto& [target, name] : after) {
    if (!is_new_volume(name, facts)) continue;
    const std::string replaced = replaced_volume(target, before, after);
    if (!replaced.empty() && (facts.volumes.contains(replaced) || !facts.away_hosts.empty())) {
      risks.push_back(fmt::format("{} gets the new volume {}, and no longer sees the data in {}",
                                  wanted.key, name, replaced));
    } else if (!facts.away_hosts.empty()) {
      risks.push_back(
          fmt::format("{} may start with an empty volume, because {} could be on a host that does "
                      "not answer: {}",
                      wanted.key, name, shortened(join(facts.away_hosts), 200)));
    }
  }
  for (const std::string& path : missing_files_of(service, deployed, wanted, facts))
    risks.push_back(fmt::format("{} does not exist here, so {} gets an empty folder in its place",
                                path, wanted.key));
  return risks;
}

}  // namespace dockherd::compose
