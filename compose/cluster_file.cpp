#include "compose/cluster_file.hpp"

#include <algorithm>

#include "base/json_path.hpp"
#include "base/split.hpp"
#include "compose/document.hpp"
#include "compose/project_defaults.hpp"
#include "compose/project_loader.hpp"
#include "compose/schema.hpp"
#include "compose/short_syntax.hpp"

namespace dockherd::compose {

namespace {

/// By the path of a mapping, in which "*" is any name. The keys of other mappings are not checked.
const std::map<std::string, std::string_view> cluster_keys{
    {"", "services volumes name version x-dockherd"},
    {"x-dockherd.", "share workspace workspace_image idle expire"},
    {"volumes.", "*"},
    {"volumes.*.", "name external"},
    {"services.", "*"},
    {"services.*.",
     "image command entrypoint environment labels ports expose volumes working_dir user hostname "
     "restart healthcheck depends_on deploy scale cpus mem_limit gpus cap_add cap_drop privileged "
     "init tty stdin_open read_only stop_signal stop_grace_period shm_size sysctls x-dockherd"},
    {"services.*.ports.", "target published protocol host_ip name"},
    {"services.*.volumes.", "type source target read_only"},
    {"services.*.healthcheck.", "test interval timeout retries start_period disable"},
    {"services.*.depends_on.", "*"},
    {"services.*.depends_on.*.", "condition"},
    {"services.*.deploy.", "replicas resources"},
    {"services.*.deploy.resources.", "limits reservations"},
    {"services.*.deploy.resources.limits.", "cpus memory"},
    {"services.*.deploy.resources.reservations.", "devices"},
    {"services.*.deploy.resources.reservations.devices.", "driver count capabilities"},
    {"services.*.x-dockherd.", "job"},
    {"services.*.x-dockherd.job.",
     "array parallel retries time priority results log_size lost schedule"}};

void note_other_keys(const json& value, const std::string& pattern, const std::string& place,
                     std::vector<std::string>& found) {
  const auto known = cluster_keys.find(pattern);
  if (known == cluster_keys.end()) return;
  if (value.is_array()) {
    for (const json& item : value)
      if (item.is_object()) note_other_keys(item, pattern, place, found);
  }
  if (!value.is_object()) return;
  const bool is_open = known->second == "*";
  const auto is_known = [&, keys = split_at(known->second, " ")](const std::string& key) {
    return is_open || std::ranges::contains(keys, key);
  };
  for (const auto& [key, member] : value.items()) {
    if (!is_known(key) && !key.starts_with("x-")) found.push_back(place + key);
  }
  for (const auto& [key, member] : value.items()) {
    if (is_known(key))
      note_other_keys(member, pattern + (is_open ? "*" : key) + ".", place + key + ".", found);
  }
}

/// Clusters also take a single text in place of these lists.
void wrap_single_texts(json& service) {
  for (const char* key : {"environment", "labels", "sysctls", "depends_on"}) {
    if (member_at(service, {key}).is_string()) service[key] = json::array({service[key]});
  }
}

}  // namespace

Result<json> read_cluster_file(const ProjectFiles& files, const FileReader& read,
                               std::set<std::string>& unset) {
  const Path& file = files.files.front();
  const auto text = read(file);
  if (!text) return text.error();
  auto document = read_document(*text, file, files.variables, unset, Scalars::text);
  if (!document) return document.error();
  json all = std::move(document->content);
  if (!member_at(all, {"services"}).is_object()) return all;
  for (const auto& [name, service] : all["services"].items()) {
    if (!service.is_object()) continue;
    wrap_single_texts(service);
    json part;
    for (const char* key : {"environment", "env_file"}) part["services"][name][key] = service[key];
    std::set<std::string> warnings;
    auto long_form = in_long_form(part, warnings);
    if (!long_form) return long_form;
    json& values = (*long_form)["services"][name];
    for (json& each : members_at(values, "env_file"))
      each["path"] = file.parent_path() / find_text(each, "path");
    take_missing_values(values, files.variables);
    if (auto done = read_value_files(values, files.variables, read, unset); !done)
      return done.error();
    service.erase("env_file");
    service["environment"] = values["environment"];
  }
  return all;
}

std::vector<std::string> keys_beyond_a_cluster(const json& file) {
  std::vector<std::string> found;
  note_other_keys(file, "", "", found);
  return found;
}

Result<json> cluster_in_long_form(json file) {
  for (const auto& [name, service] : members_at(file, "services").items()) {
    wrap_single_texts(service);
    for (const char* key : {"command", "entrypoint"}) {
      if (!member_at(service, {key}).is_string()) continue;
      const auto command = command_words(find_text(service, key), CommandSyntax::cluster);
      const std::string place = "services." + name + "." + key;
      if (!command) return bad_field(place, place + " must be " + command.error().message);
      service[key] = command->words;
    }
  }
  std::set<std::string> warnings;
  return in_long_form(file, warnings);
}

}  // namespace dockherd::compose
