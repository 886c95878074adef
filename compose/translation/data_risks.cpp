#include "compose/translation/data_risks.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <filesystem>

#include "base/contains.hpp"
#include "base/text.hpp"
#include "compose/project_loader.hpp"

namespace dockherd::compose {

namespace {

/// Those that tie its containers to one host.
std::vector<std::string> local_volumes_of(const model::ServiceSpec& spec) {
  std::vector<std::string> names;
  for (const model::TaskMount& mount : spec.volumes) {
    if (mount.is_local && !spec.settings.is_global && mount.source.find("{{") == std::string::npos)
      names.push_back(mount.source);
  }
  return names;
}

/// The herd knows the host of a volume that a deployed service mounts, and waits for that host.
std::vector<std::string> new_volumes_of(const model::ServiceSpec& wanted,
                                        const ProjectFacts& facts) {
  std::vector<std::string> names = local_volumes_of(wanted);
  std::erase_if(names, [&facts](const std::string& name) {
    const auto mounts_it = [&name](const auto& each) {
      return contains(local_volumes_of(each.second), name);
    };
    return facts.volumes.contains(name) || std::ranges::any_of(facts.deployed, mounts_it);
  });
  return names;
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
  const std::vector<std::string> added = new_volumes_of(wanted, facts);
  if (!added.empty() && !facts.away_hosts.empty())
    risks.push_back(fmt::format(
        "{} may start with an empty volume, because {} could be on a host that does not answer: {}",
        wanted.key, join(added), shortened(join(facts.away_hosts), 200)));
  const auto deployed = facts.deployed.find(wanted.key);
  if (deployed == facts.deployed.end()) return risks;

  const std::vector<std::string> mounted = local_volumes_of(wanted);
  std::vector<std::string> dropped = local_volumes_of(deployed->second);
  std::erase_if(dropped, [&mounted](const std::string& name) { return contains(mounted, name); });
  if (!added.empty() && !dropped.empty())
    risks.push_back(fmt::format("{} gets the new volume {}, and no longer sees the data in {}",
                                wanted.key, join(added), join(dropped)));
  for (const std::string& path : missing_files_of(service, deployed->second, wanted, facts))
    risks.push_back(fmt::format("{} does not exist here, so {} gets an empty folder in its place",
                                path, wanted.key));
  return risks;
}

}  // namespace dockherd::compose
