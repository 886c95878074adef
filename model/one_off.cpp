#include "model/one_off.hpp"

#include <algorithm>

#include "base/json_fields.hpp"
#include "base/project_labels.hpp"
#include "base/split.hpp"
#include "model/placeholders.hpp"
#include "placement/create_rules.hpp"

namespace dockherd::model {

namespace {

constexpr std::size_t max_one_off_words = 10'000, max_one_off_stem_bytes = 50;

/// Any other label may ask a proxy for clients.
json labels_for_one_off(const ServiceLabels& labels) {
  json kept = json::object();
  for (const auto& [key, value] : labels) {
    if (key == stack_label || key == compose_service_label || key == "com.docker.compose.project" ||
        key.starts_with(compose_project_label) || key == "dockherd.trust" ||
        key == files_extension || key == colocate_extension)
      kept[key] = value;
  }
  return kept;
}

/// Without the ports and fixed addresses, which the service's own tasks have.
json extension_for_one_off(json extension) {
  for (const char* member : {"ExposedPorts", "MacAddress", "NetworkingConfig"})
    extension.erase(member);
  if (extension.contains("HostConfig")) extension["HostConfig"].erase("PortBindings");
  return extension;
}

void set_one_off_process(const OneOffRequest& request, json& container) {
  container.update({{"OpenStdin", true},
                    {"TTY", request.terminal},
                    {"Healthcheck", {{"Test", json::array({"NONE"})}}}});
  container.erase("Hostname");
  if (!request.entrypoint.empty())
    container.update({{"Command", request.entrypoint}, {"Args", json::array()}});
  if (!request.command.empty()) container["Args"] = request.command;
  if (!request.user.empty()) container["User"] = request.user;
  if (!request.directory.empty()) container["Dir"] = request.directory;
  std::vector<std::string> variables = strings_in(member_at(container, {"Env"}));
  for (const std::string& variable : request.environment) {
    std::erase_if(variables, [&variable](const std::string& each) {
      return halves_of(each, '=').first == halves_of(variable, '=').first;
    });
    variables.push_back(as_plain_text(variable));
  }
  container["Env"] = variables;
}

/// A volume or a folder of its host that the service writes to; empty if there is none.
std::string first_written_place(const ServiceSpec& spec) {
  for (const TaskMount& volume : spec.volumes) {
    if (volume.is_writable) return volume.source;
  }
  for (const TaskMount& mount : spec.task.mounts) {
    if (mount.kind == TaskMount::Kind::bind && mount.is_writable &&
        !placement::is_system_path(mount.source))
      return mount.source;
  }
  const json extension = extension_json(spec.labels, container_extension);
  for (const std::string& bind : strings_in(member_at(extension, {"HostConfig", "Binds"}))) {
    const auto parts = split_at(bind, ":");
    if (parts.size() > 1 && !placement::is_system_path(parts[0]) &&
        (parts.size() < 3 || !std::ranges::contains(split_at(parts[2], ","), "ro")))
      return std::string(parts[0]);
  }
  return "";
}

/// Many images start one by default, and their services are not what runs then.
bool is_interpreter(const std::vector<std::string>& command) {
  return command.size() == 1 &&
         std::ranges::contains(split_at("sh bash ash python python3 node irb", " "),
                               std::string_view(command[0]).substr(command[0].rfind('/') + 1));
}

}  // namespace

Result<OneOffRequest> read_one_off_request(const json& body) {
  const JsonReader reader(body);
  reader.only({"service", "command", "entrypoint", "environment", "user", "directory", "terminal"});
  OneOffRequest request;
  request.service = reader.required("service", "the name of a service in the Compose file");
  request.command = reader.strings("command", max_one_off_words);
  request.entrypoint = reader.strings("entrypoint", max_one_off_words);
  request.environment = reader.strings("environment", max_one_off_words);
  reader.read("user", request.user);
  reader.read("directory", request.directory);
  reader.read("terminal", request.terminal);
  return reader.result(std::move(request));
}

json one_off_spec(const ServiceSpec& source, const OneOffRequest& request,
                  const std::string& suffix) {
  json labels = labels_for_one_off(source.labels), task = source.task.body;
  labels[one_off_extension] = source.name;
  labels[compose_service_label] = source.key + "-run-" + suffix;
  if (const json extension = extension_json(source.labels, container_extension);
      extension.is_object())
    labels[container_extension] = dump_json(extension_for_one_off(extension));
  task["RestartPolicy"] = {{"Condition", "none"}};
  if (task.contains("Placement")) task["Placement"].erase("MaxReplicas");
  if (task.contains("Networks")) {
    for (json& attachment : task["Networks"]) attachment.erase("Aliases");
  }
  task["ContainerSpec"]["Labels"] = labels_for_one_off(source.task.labels);
  set_one_off_process(request, task["ContainerSpec"]);
  return {{"Name", source.name.substr(0, max_one_off_stem_bytes) + "-run-" + suffix},
          {"Labels", std::move(labels)},
          {"TaskTemplate", std::move(task)},
          {"EndpointSpec", {{"Mode", "dnsrr"}}}};
}

Result<void> check_no_second_copy(const ServiceSpec& source, const OneOffRequest& request,
                                  const std::vector<std::string>& image_command) {
  const std::vector<std::string> own =
      strings_in(member_at(source.task.body, {"ContainerSpec", "Args"}));
  const bool is_own_program =
      request.entrypoint.empty() &&
      (request.command.empty() || request.command == own ||
       (request.command == image_command && !is_interpreter(image_command)));
  const std::string place = first_written_place(source);
  if (!is_own_program || place.empty()) return {};
  return Error(errc::bad_request, source.key + " already runs on " + place +
                                      ", and a second copy could corrupt its data. Give another "
                                      "command, or stop the service first");
}

}  // namespace dockherd::model
