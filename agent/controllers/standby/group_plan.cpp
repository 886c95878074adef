#include "agent/controllers/standby/group_plan.hpp"

#include <algorithm>
#include "agent/runtime/replace/move_plan.hpp"
#include "agent/runtime/replace/update_body.hpp"
#include "agent/state/reschedule_rules.hpp"
#include "base/project_labels.hpp"
#include "placement/create_rules.hpp"

namespace dockherd::agent {

namespace {

bool have_one_in_common(const VolumeNames& some, const VolumeNames& others) {
  return std::ranges::any_of(some, [&others](const auto& each) { return others.contains(each); });
}

/// Joins the sets that have a volume in common.
std::vector<VolumeNames> connected_volumes(const std::vector<VolumeNames>& mounted) {
  std::vector<VolumeNames> parts;
  std::map<std::string, std::size_t> part_of;
  for (const VolumeNames& volumes : mounted) {
    const auto known = std::ranges::find_if(
        volumes, [&part_of](const std::string& each) { return part_of.contains(each); });
    const std::size_t part = known == volumes.end() ? parts.size() : part_of[*known];
    if (part == parts.size()) parts.emplace_back();
    for (const std::string& volume : volumes) {
      const std::size_t other = part_of.try_emplace(volume, part).first->second;
      parts[part].insert(volume);
      if (other == part) continue;
      for (const std::string& moved : parts[other]) part_of[moved] = part;
      parts[part].merge(parts[other]);
      parts[other].clear();
    }
  }
  return parts;
}

}  // namespace

std::vector<VolumeNames> regroup(const std::vector<VolumeNames>& before,
                                 const std::vector<VolumeNames>& mounted,
                                 const VolumeNames& wanted) {
  std::vector<VolumeNames> parts = connected_volumes(mounted), groups;
  VolumeNames in_use;
  for (const VolumeNames& part : parts) in_use.insert(part.begin(), part.end());
  for (const VolumeNames& old : before) {
    VolumeNames& group = groups.emplace_back();
    for (const std::string& volume : old) {
      if (!in_use.contains(volume)) group.insert(volume);
    }
    auto own = std::ranges::find_if(parts, [&](const VolumeNames& part) {
      return have_one_in_common(old, part) && have_one_in_common(part, wanted);
    });
    if (own != parts.end()) group.merge(std::exchange(*own, VolumeNames()));
    if (!have_one_in_common(group, wanted)) group.clear();
  }
  for (VolumeNames& part : parts) {
    if (have_one_in_common(part, wanted)) groups.push_back(std::move(part));
  }
  return groups;
}

std::vector<VolumeNames> regroup_keeping(const std::vector<VolumeNames>& staying,
                                         const std::vector<VolumeNames>& before,
                                         std::vector<VolumeNames> mounted, VolumeNames wanted) {
  for (const VolumeNames& volumes : staying) {
    mounted.push_back(volumes);
    wanted.insert(volumes.begin(), volumes.end());
  }
  std::vector<VolumeNames> groups = regroup(before, mounted, wanted);
  // If two such groups were joined, the first has taken the volumes of the second.
  for (std::size_t i = 0; i < staying.size(); ++i) {
    for (const std::string& volume : staying[i]) {
      for (std::size_t earlier = 0; earlier < i; ++earlier) groups[earlier].erase(volume);
      groups[i].insert(volume);
    }
  }
  return groups;
}

std::optional<placement::VolumeLabels> labels_of_mount(const json& inspection,
                                                       const std::string& volume) {
  for (const json& mount : member_at(inspection, {"HostConfig", "Mounts"})) {
    if (find_text(mount, "Source") != volume) continue;
    const auto all = labels_in(member_at(mount, {"VolumeOptions", "Labels"}));
    auto labels = placement::policy_labels_in(all);
    if (!labels.empty() || all.contains(compose_project_label)) return labels;
  }
  return std::nullopt;
}

GroupContainer group_container_of(const json& inspection, bool is_recreated, std::int64_t cpus) {
  GroupContainer container;
  container.id = find_text(inspection, "Id");
  container.name = find_text(inspection, "Name").erase(0, 1);
  container.image = text_at(inspection, {"Config", "Image"});
  container.image_id = find_text(inspection, "Image");
  for (const json& mount : member_at(inspection, {"Mounts"})) {
    const std::string source = find_text(mount, "Source");
    if (find_text(mount, "Type") == "bind" && !placement::is_system_path(source))
      container.folders.push_back(source);
  }
  std::ranges::sort(container.folders);  // The daemon's order differs from call to call.
  const auto specification = specification_of(inspection, cpus);
  if (!is_recreated || !specification) return container;
  container.body = json_or_null(specification->body);
  drop_supersedes(container.body);
  name_anonymous_volumes(container.body["HostConfig"], inspection);
  for (const char* list : {"Binds", "Mounts"}) {
    if (json& mounts = container.body["HostConfig"][list]; mounts.is_array())
      std::sort(mounts.begin(), mounts.end());
  }
  return container;
}

void refer_by_names(std::vector<GroupContainer>& containers) {
  for (GroupContainer& container : containers) {
    if (container.body.is_null()) continue;
    json& host_config = container.body["HostConfig"];
    for (const GroupContainer& other : containers) {
      for (const char* mode : {"NetworkMode", "IpcMode", "PidMode"}) {
        if (find_text(host_config, mode) == "container:" + other.id)
          host_config[mode] = "container:" + other.name;
      }
      for (json& source : host_config["VolumesFrom"]) {
        if (source.is_string() && source.get<std::string>().starts_with(other.id))
          source = other.name + source.get<std::string>().substr(other.id.size());
      }
    }
  }
}

}  // namespace dockherd::agent
