#include "compose/translation/compose_mounts.hpp"

#include <algorithm>

#include "base/split.hpp"
#include "base/text.hpp"
#include "base/words.hpp"
#include "compose/project_loader.hpp"
#include "compose/translation/compose_container.hpp"
#include "model/service_extensions.hpp"
#include "model/service_settings.hpp"
#include "placement/create_rules.hpp"
#include "placement/volume_home.hpp"

namespace dockherd::compose {

namespace {

constexpr std::size_t bundle_part_bytes = 1'000u << 10, most_service_mounts = 250;

/// Images declare volumes there for speed, and not for what is to be kept.
bool is_scratch_folder(const std::string& path) {
  return std::ranges::any_of(
      std::array{"/tmp/", "/run/", "/var/run/", "/var/tmp/", "/var/cache/", "/var/log/", "/sys/"},
      [inside = path + "/"](const char* folder) { return inside.starts_with(folder); });
}

class MountDrafter {
 public:
  MountDrafter(ServiceDraft& draft, const LocalMounts& local) : draft_(draft), local_(local) {}

  Result<void> add_all() {
    if (member_at(draft_.service(), {"volumes"}).size() > most_service_mounts)
      return draft_.refusal("volumes", " must be up to 250");
    for (const std::string& entry : strings_in(member_at(draft_.service(), {"tmpfs"}))) {
      const auto [target, options] = halves_of(entry, ':');
      draft_.extension["HostConfig"]["Tmpfs"][std::string(target)] = options;
      targets_.emplace(target, true);
    }
    add_grants("secrets", "Secret");
    add_grants("configs", "Config");
    if (auto added = add_those_of(draft_.key, false); !added) return added;
    if (!seeds_.empty())
      draft_.container()["Labels"][files_fingerprint_label] = fingerprint_of(seeds_);
    return {};
  }

  Result<void> add_bundles(std::map<std::string, std::string>& bundles) {
    json by_target;
    std::size_t bytes = 0;
    for (auto& [target, files] : traveling_) {
      if (files.empty()) files.push_back({"", "", 0755, 0, 0, ArchivedFile::Kind::folder});
      if (files.front().kind == ArchivedFile::Kind::folder) add_mount_points(target, files);
      bytes += bytes_in_memory(files);
      const std::string bundle = model::bundle_of(files);
      for (std::size_t at = 0; at < bundle.size(); at += bundle_part_bytes) {
        std::string part = bundle.substr(at, bundle_part_bytes);
        const std::string name = draft_.names.of("files-" + fingerprint_of(part));
        by_target[target].push_back(name);
        bundles[name] = std::move(part);
      }
    }
    if (bytes > model::most_file_bytes_of_a_task)
      return draft_.refusal(
          "volumes",
          " must have less than 8 MiB of read-only local files: put some into the image");
    if (!by_target.is_null()) draft_.spec["Labels"][model::files_extension] = dump_json(by_target);
    return {};
  }

 private:
  void add_grants(const std::string& list, const std::string& kind) {
    for (const json& grant : member_at(draft_.service(), {list})) {
      const std::string source = find_text(grant, "source");
      json file{{"Name", source}, {"UID", "0"}, {"GID", "0"}, {"Mode", 0444}};
      copy_keys(grant, file,
                {{"target", "Name"}, {"uid", "UID"}, {"gid", "GID"}, {"mode", "Mode"}});
      targets_.emplace(model::file_target(kind + "s", file["Name"]), false);
      draft_.container()[kind + "s"].push_back(
          {{kind + "Name", draft_.names.of(source, member_at(draft_.model, {list, source}))},
           {"File", std::move(file)}});
    }
  }

  /// `key` is the service's own, or one that it has in volumes_from.
  Result<void> add_those_of(const std::string& key, bool is_read_only) {
    const json& service = member_at(draft_.model, {"services", key});
    for (json mount : member_at(service, {"volumes"})) {
      if (is_read_only) mount["read_only"] = true;
      if (auto added = add(key, mount); !added) return added;
    }
    for (const std::string& entry : strings_in(member_at(service, {"volumes_from"}))) {
      const auto [other, mode] = halves_of(entry, ':');
      if (other == "container") {
        draft_.extension["HostConfig"]["VolumesFrom"].push_back(mode);
      } else if (visited_.emplace(other).second) {
        if (auto added = add_those_of(std::string(other), is_read_only || mode == "ro"); !added)
          return added;
      }
    }
    const auto image = draft_.facts.images.find(key);
    if (image == draft_.facts.images.end()) return {};
    for (std::string target : image->second.volumes) {
      if (target.size() > 1 && target.ends_with('/')) target.pop_back();
      if (target.starts_with('/') && !is_scratch_folder(target) &&
          !kept_volume(key, target).empty())
        add(key, {{"type", "volume"}, {"target", target}, {"read_only", is_read_only}});
    }
    return {};
  }

  /// Compose keeps an anonymous volume when it recreates a container, so here it gets a name. Those
  /// of several replicas stay anonymous, or they would tie each to a host. Empty: it has none.
  std::string kept_volume(const std::string& key, const std::string& target) const {
    std::string stem = draft_.names.of(key) + target + "/";
    for (char& letter : stem)
      letter = letter == '/' ? '.' : is_alphanumeric({&letter, 1}, "_") ? letter : '-';
    const json& service = member_at(draft_.model, {"services", key});
    if (key != draft_.key) return has_one_container(service) ? stem + "1" : "";
    const bool is_kept = has_one_container(service) || draft_.facts.volumes.contains(stem + "1");
    return is_kept && !draft_.is_global() ? stem + "{{.Task.Slot}}" : "";
  }

  Result<void> add(const std::string& key, const json& given) {
    const std::string type = find_text(given, "type"), source = find_text(given, "source"),
                      target = find_text(given, "target");
    if (!target.starts_with('/'))
      return draft_.refusal(
          "volumes", " must have absolute targets, got " + quote_json(shortened(target, 120)));
    if (!targets_.emplace(target, true).second) return {};
    json mount{{"Type", type}, {"Target", target}};
    if (member_at(given, {"read_only"}) == true) mount["ReadOnly"] = true;
    if (given.contains(local_mark)) return add_local(local_.at(source), std::move(mount));
    if (type == "bind") return add_bind(given, std::move(mount));
    if (type == "volume") {
      fill_volume(key, given, mount);
    } else if (type == "tmpfs") {
      copy_keys(member_at(given, {"tmpfs"}), mount["TmpfsOptions"],
                {{"size", "SizeBytes"}, {"mode", "Mode"}});
    } else if (type == "image" && !given.contains("image")) {
      mount["Source"] = source;
    } else {
      return draft_.refusal("volumes",
                            " must be of the type volume, bind or tmpfs, or a whole image");
    }
    draft_.container()["Mounts"].push_back(std::move(mount));
    return {};
  }

  void fill_volume(const std::string& key, const json& given, json& mount) {
    const std::string source = find_text(given, "source");
    const json& volume = member_at(draft_.model, {"volumes", source});
    const std::string name = source.empty()
                                 ? kept_volume(key, mount["Target"])
                                 : volume_name(draft_.names, draft_.facts, source, volume);
    json& options = mount["VolumeOptions"];
    copy_keys(member_at(given, {"volume"}), options,
              {{"nocopy", "NoCopy"}, {"subpath", "Subpath"}});
    if (name.empty()) return;
    mount["Source"] = with_other_braces_escaped(name);
    if (member_at(volume, {"external"}) != true)
      options["Labels"] = draft_.names.labels(
          member_at(source.empty() ? member_at(given, {"volume"}) : volume, {"labels"}));
    const std::string driver = find_text(volume, "driver");
    const json settings = texts_in(member_at(volume, {"driver_opts"}));
    if (!driver.empty() || !settings.empty())
      options["DriverConfig"] = {{"Name", driver.empty() ? "local" : driver},
                                 {"Options", settings}};
    const bool is_on_a_host = (driver.empty() || driver == "local") &&
                              !placement::is_shared_volume("local", &settings) &&
                              find_text(settings, "type") != "tmpfs";
    if (!is_on_a_host) return;
    if (name.find("{{") == name.npos) {
      draft_.ties.insert(name);
    } else if (source.empty() && has_one_container(draft_.service())) {
      draft_.ties.insert(name.substr(0, name.find("{{")) + "1");
    }
  }

  /// By Binds where it can, as Docker then creates a folder that is missing.
  Result<void> add_bind(const json& given, json mount) {
    const json& bind = member_at(given, {"bind"});
    const std::string source = find_text(given, "source"), recursive = find_text(bind, "recursive");
    const bool writes = !mount.contains("ReadOnly");
    if (draft_.written_paths.contains(source) && !placement::is_system_path(source) &&
        source.find(',') == source.npos)
      draft_.ties.insert(source);
    const std::string text = source + ":" + find_text(given, "target");
    if (member_at(bind, {"create_host_path"}) == true && recursive.empty() &&
        std::ranges::count(text, ':') == 1) {
      std::vector<std::string> options{writes ? "rw" : "ro"};
      for (const char* key : {"selinux", "propagation"})
        if (bind.contains(key)) options.push_back(bind[key]);
      draft_.extension["HostConfig"]["Binds"].push_back(text + ":" + join(options, ","));
      return {};
    }
    mount["Source"] = with_other_braces_escaped(source);
    json& options = mount["BindOptions"];
    copy_keys(bind, options, {{"propagation", "Propagation"}});
    for (const auto& [word, member] : ComposeKeys{{"disabled", "NonRecursive"},
                                                  {"writable", "ReadOnlyNonRecursive"},
                                                  {"readonly", "ReadOnlyForceRecursive"}})
      if (recursive == word) options[member] = true;
    draft_.container()["Mounts"].push_back(std::move(mount));
    return {};
  }

  Result<void> add_local(const LocalMount& local, json mount) {
    const std::string target = mount["Target"];
    targets_[target] =
        local.files.empty() || local.files.front().kind == ArchivedFile::Kind::folder;
    if (local.volume.empty()) {
      traveling_[target] = local.files;
      return {};
    }
    const bool has_own_on_each_host =
        draft_.is_global() ||
        (replicas_in(draft_.service()) > 1 &&
         amount_at(draft_.service(), {"deploy", "placement", "max_replicas_per_node"}) == 1);
    if (has_own_on_each_host && local.has_contents())
      return draft_.refusal("volumes",
                            ": " + local.shown +
                                " would be a volume on one host, and this service runs on several. "
                                "Put it into the image, or keep it below 6 MiB and add :ro");
    mount.update({{"Type", "volume"}, {"Source", local.volume}});
    json& options = mount["VolumeOptions"] = {{"Labels", draft_.names.labels()}};
    if (local.has_contents()) {
      options["NoCopy"] = true;
      seeds_ += fingerprint_of(model::bundle_of(local.files));
    }
    if (!local.file_name.empty()) options["Subpath"] = local.file_name;
    draft_.ties.insert(local.volume);
    draft_.container()["Mounts"].push_back(std::move(mount));
    return {};
  }

  /// Docker cannot create them in a folder that is read-only.
  void add_mount_points(const std::string& folder, model::BundledFiles& files) const {
    std::set<std::string> there;
    for (const ArchivedFile& file : files) there.insert(file.name);
    for (const auto& [target, is_for_folder] : targets_) {
      if (!target.starts_with(folder + "/")) continue;
      const std::string inner = target.substr(folder.size() + 1);
      for (std::size_t end = 0; end != inner.npos;) {
        end = inner.find('/', end + 1);
        const bool is_file = end == inner.npos && !is_for_folder;
        if (there.insert(inner.substr(0, end)).second)
          files.push_back({inner.substr(0, end), "", 0755, 0, 0,
                           is_file ? ArchivedFile::Kind::file : ArchivedFile::Kind::folder});
      }
    }
  }

  ServiceDraft& draft_;
  const LocalMounts& local_;
  std::map<std::string, bool> targets_;                   // Whether each is a folder.
  std::map<std::string, model::BundledFiles> traveling_;  // By target.
  std::set<std::string, std::less<>> visited_;
  std::string seeds_;  // The fingerprints of the local files in its volumes.
};

}  // namespace

std::string volume_name(const ProjectNames& names, const ProjectFacts& facts,
                        const std::string& key, const json& volume) {
  std::string name = names.of(key, volume);
  std::string clusters = key + "." + names.project() + (facts.user.empty() ? "" : "." + facts.user);
  const bool is_default =
      name == names.full() + "_" + key && member_at(volume, {"external"}) != true;
  return is_default && !facts.volumes.contains(name) && facts.volumes.contains(clusters) ? clusters
                                                                                         : name;
}

Result<void> draft_mounts(ServiceDraft& draft, const LocalMounts& local,
                          std::map<std::string, std::string>& bundles) {
  MountDrafter drafter(draft, local);
  if (auto added = drafter.add_all(); !added) return added;
  return drafter.add_bundles(bundles);
}

}  // namespace dockherd::compose
