#include "model/task_spec.hpp"

#include "base/project_labels.hpp"
#include "base/split.hpp"
#include "model/service_settings.hpp"

namespace dockherd::model {

namespace {

Resources resources_in(const json& amounts) {
  Resources resources;
  resources.memory_bytes = static_cast<std::int64_t>(amount_at(amounts, {"MemoryBytes"}));
  resources.nano_cpus = static_cast<std::int64_t>(amount_at(amounts, {"NanoCPUs"}));
  return resources;
}

TaskMount task_mount_in(const json& given) {
  const json& options = member_at(given, {"VolumeOptions"});
  const std::string type = find_text(given, "Type");
  const std::string driver = text_at(options, {"DriverConfig", "Name"});
  TaskMount mount;
  if (type == "volume") mount.kind = TaskMount::Kind::volume;
  if (type == "bind") mount.kind = TaskMount::Kind::bind;
  mount.source = find_text(given, "Source");
  mount.is_writable = member_at(given, {"ReadOnly"}) != true;
  mount.is_local = (driver.empty() || driver == "local") &&
                   member_at(options, {"DriverConfig", "Options"}).empty();
  mount.is_one_file = options.contains("Subpath");
  mount.is_of_project = member_at(options, {"Labels"}).contains(compose_project_label);
  return mount;
}

/// `kind` is "Secret" or "Config".
FileReference file_reference_in(const json& given, const std::string& kind) {
  const json& file = member_at(given, {"File"});
  FileReference reference;
  reference.key = (kind == "Secret" ? "secret/" : "config/") + find_text(given, kind + "Name");
  reference.id = find_text(given, kind + "ID");
  reference.target = file_target(kind + "s", find_text(file, "Name"));
  if (file.contains("Mode"))
    reference.mode = static_cast<std::uint32_t>(amount_at(file, {"Mode"}) & 0777);
  reference.user = number_of<std::uint32_t>(find_text(file, "UID")).value_or(0);
  reference.group = number_of<std::uint32_t>(find_text(file, "GID")).value_or(0);
  return reference;
}

}  // namespace

TaskSpec::TaskSpec(json validated) : body(std::move(validated)) {
  const json& given = container();
  image = find_text(given, "Image");
  command = strings_in(member_at(given, {"Command"}));
  for (std::string& word : strings_in(member_at(given, {"Args"})))
    command.push_back(std::move(word));
  has_terminal = member_at(given, {"TTY"}) == true;
  labels = labels_in(member_at(given, {"Labels"}));
  reservations = resources_in(member_at(body, {"Resources", "Reservations"}));
  limits = resources_in(member_at(body, {"Resources", "Limits"}));
  for (const json& mount : member_at(given, {"Mounts"})) mounts.push_back(task_mount_in(mount));
  for (const json& network : member_at(body, {"Networks"}))
    networks.push_back({find_text(network, "Target"), strings_in(member_at(network, {"Aliases"})),
                        labels_in(member_at(network, {"DriverOpts"}))});
  for (const std::string kind : {"Secret", "Config"}) {
    for (const json& reference : member_at(given, {kind + "s"}))
      files.push_back(file_reference_in(reference, kind));
  }
  for (const json& preference : member_at(body, {"Placement", "Preferences"}))
    spread_over.push_back(text_at(preference, {"Spread", "SpreadDescriptor"}));
}

std::string TaskSpec::label(std::string_view key) const {
  return extension_text(labels, std::string(key).c_str());
}

}  // namespace dockherd::model
