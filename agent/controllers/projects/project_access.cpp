#include "agent/controllers/projects/project_access.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/project_labels.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "base/words.hpp"
#include "trust/user_book.hpp"

namespace dockherd::agent {

namespace {

// Whatever is not listed here counts as access, so a member that is added later does, too.
constexpr std::string_view harmless_container_members =
    "Image Labels Command Args Env Dir User Groups Hostname Init TTY OpenStdin ReadOnly StopSignal "
    "StopGracePeriod Healthcheck Hosts DNSConfig CapabilityDrop Isolation Mounts Secrets Configs";
constexpr std::string_view harmless_task_members =
    "ContainerSpec Networks Resources RestartPolicy Placement ForceUpdate Runtime";
constexpr std::string_view harmless_host_members =
    "Binds Tmpfs ShmSize MemoryReservation CpuShares CpuPeriod CpuQuota";
constexpr std::string_view harmless_labels =
    "dockherd.project.image dockherd.project.files dockherd.project.default-limits "
    "dockherd.project.stopped-replicas "
    "dockherd.project.precedes dockherd.schedule dockherd.service.depends-on "
    "dockherd.service.files "
    "dockherd.service.container dockherd.service.hooks com.docker.compose.service "
    "com.docker.compose.project.config_files com.docker.compose.project.working_dir";

/// What a release can reach outside its containers.
class ProjectAccess {
 public:
  ProjectAccess(std::string project, const ReleaseContents& contents)
      : project_(std::move(project)) {
    for (const auto& [key, file] : contents.files) {
      if (!is_own_name(file.name)) add("the " + file.kind + " " + file.name, "writes");
      add_labels(file.labels);
    }
    for (const model::ReleaseService& service : contents.services)
      add_service(service.spec, contents);
  }

  /// Describes the first access that `other` lacks; empty if there is none.
  std::string beyond(const ProjectAccess& other) const {
    for (const auto& each : items_) {
      if (!other.items_.contains(each)) return each.first;
    }
    return "";
  }

 private:
  bool is_own_name(const std::string& name) const { return name.starts_with(project_ + "_"); }
  void add(std::string description, const json& details = {}) {
    items_.emplace(std::move(description), dump_json(details));
  }

  void add_members(const json& object, std::string_view harmless) {
    const auto known = split_at(harmless, " ");
    for (const auto& [member, value] : object.items()) {
      if (!std::ranges::contains(known, member) && value != false)
        add("the setting " + member, value);
    }
  }

  /// The herd and proxies act on such labels.
  void add_labels(const model::ServiceLabels& labels) {
    const auto known = split_at(harmless_labels, " ");
    for (const auto& [key, value] : labels) {
      const bool is_default_name =
          key == model::container_name_extension && (value + ".").contains("-1." + project_ + ".");
      const bool has_effect = std::ranges::any_of(
          std::array{"dockherd.", "com.docker.", "traefik.", "caddy"},
          [label = lower_case(key)](const char* prefix) { return label.starts_with(prefix); });
      if (has_effect && !is_default_name && !std::ranges::contains(known, key))
        add(fmt::format("the label {}={}", key, value));
    }
  }

  void add_mounts(const model::ServiceSpec& spec) {
    for (json mount : member_at(spec.task.body, {"ContainerSpec", "Mounts"})) {
      const std::string type = find_text(mount, "Type"), source = find_text(mount, "Source");
      if (type == "tmpfs") continue;
      mount.erase("Target");
      // Placeholders can take the source from the service's name and labels.
      if (source.find(".Service") != source.npos || source.find(".Name") != source.npos)
        mount["Service"] = {{"Name", spec.name}, {"Labels", spec.labels}};
      if (type != "volume" || !source.empty() || mount.contains("VolumeOptions"))
        add((type == "volume" ? "the volume " : "the mount ") + source, mount);
    }
  }

  void add_networks(const model::ServiceSpec& spec) {
    for (json attachment : member_at(spec.task.body, {"Networks"})) {
      const std::string network = find_text(attachment, "Target");
      // In a shared network, a name could take another project's clients.
      if (is_own_name(network)) {
        attachment.erase("Aliases");
      } else {
        attachment["Service"] = spec.name;
      }
      add("the network " + network, attachment);
    }
    for (const json& port : member_at(spec.body, {"EndpointSpec", "Ports"}))
      add("the port " + std::to_string(amount_at(port, {"PublishedPort"})),
          json::array({port["Protocol"], port["PublishMode"]}));
  }

  void add_extensions(const model::ServiceSpec& spec) {
    const json container = model::extension_json(spec.labels, model::container_extension);
    add_members(container, "HostConfig ExposedPorts Domainname");
    add_members(member_at(container, {"HostConfig"}), harmless_host_members);
    for (const std::string& bind : strings_in(member_at(container, {"HostConfig", "Binds"})))
      add("the mount " + bind);
    for (const json& hooks : model::extension_json(spec.labels, model::hooks_extension)) {
      for (const json& hook : hooks) {
        if (member_at(hook, {"Privileged"}) == true) add("a privileged hook", hook);
      }
    }
  }

  void add_service(const model::ServiceSpec& spec, const ReleaseContents& contents) {
    if (!is_own_name(spec.name)) add("the name " + spec.name);
    add_members(spec.task.body, harmless_task_members);
    add_members(member_at(spec.task.body, {"ContainerSpec"}), harmless_container_members);
    add_labels(spec.labels);
    add_labels(spec.task.labels);
    add_mounts(spec);
    add_networks(spec);
    add_extensions(spec);
    for (const std::string& key : spec.files) {
      if (!contents.files.contains(key))
        add("the " +
            std::string(halves_of(key, '/').first).append(" ").append(halves_of(key, '/').second));
    }
    for (const std::string& name : spec.bundles) {
      if (!model::is_bundle_name(project_, name)) add("the config " + name);
    }
  }

  std::string project_;
  std::set<std::pair<std::string, std::string>>
      items_;  // A description, and what else must be the same.
};

}  // namespace

Result<void> check_gains_no_access(const std::string& project, const ReleaseContents& wanted,
                                   const ReleaseContents& present) {
  if (present.services.empty())
    return trust::forbidden("your token only updates " + project +
                            ": an admin has to deploy it first");
  const std::string gain = ProjectAccess(project, wanted).beyond(ProjectAccess(project, present));
  if (gain.empty()) return {};
  return trust::forbidden("your token cannot add or change " + shortened(gain, 200) +
                          ": an admin has to deploy that once");
}

}  // namespace dockherd::agent
