#include "compose/project_defaults.hpp"

#include "base/json_path.hpp"
#include "base/split.hpp"
#include "compose/project_files.hpp"

namespace dockherd::compose {

namespace {

void add_implied_dependencies(json& service) {
  const auto add = [&service](std::string_view name, bool restarts) {
    service["depends_on"].emplace(name, json{{"restart", restarts}});
  };
  for (const std::string& link : strings_in(member_at(service, {"links"})))
    add(halves_of(link, ':').first, true);
  for (const char* key : {"network_mode", "ipc", "pid", "uts"}) {
    const std::string mode = find_text(service, key);
    if (mode.starts_with("service:")) add(halves_of(mode, ':').second, true);
  }
  for (const std::string& source : strings_in(member_at(service, {"volumes_from"}))) {
    if (!source.starts_with("container:")) add(halves_of(source, ':').first, false);
  }
  for (json& need : members_at(service, "depends_on")) {
    need.emplace("condition", "service_started");
    need.emplace("required", true);
  }
}

void add_request_defaults(json& requests) {
  for (json& request : requests) {
    if (!request.contains("device_ids")) request.emplace("count", -1);
  }
}

void add_service_defaults(json& service) {
  if (!service.contains("network_mode") && member_at(service, {"networks"}).empty())
    service["networks"] = {{"default", json::object()}};
  if (find_text(service, "pull_policy") == "if_not_present") service["pull_policy"] = "missing";
  if (service.contains("build") && !service["build"].contains("dockerfile_inline"))
    service["build"].emplace("dockerfile", "Dockerfile");
  for (json& port : members_at(service, "ports")) {
    port.emplace("protocol", "tcp");
    port.emplace("mode", "ingress");
  }
  for (json& secret : members_at(service, "secrets"))
    secret.emplace("target", "/run/secrets/" + find_text(secret, "source"));
  for (json& mount : members_at(service, "volumes")) {
    if (const std::string target = find_text(mount, "target"); target.starts_with('/'))
      mount["target"] = path_in("/", target);
    if (mount.contains("bind")) mount["bind"].emplace("create_host_path", true);
  }
  if (service.contains("dns")) std::erase(service["dns"].get_ref<json::array_t&>(), "");
  add_request_defaults(members_at(service, "gpus"));
  json& resources = members_at(members_at(service, "deploy"), "resources");
  add_request_defaults(members_at(members_at(resources, "reservations"), "devices"));
  add_implied_dependencies(service);
}

}  // namespace

void take_missing_values(json& service, const Variables& variables) {
  json& arguments = members_at(members_at(service, "build"), "args");
  std::vector<json*> all{&members_at(service, "environment"), &arguments};
  for (json& step : members_at(service, "pre_start"))
    all.push_back(&members_at(step, "environment"));
  for (json* values : all) {
    for (const auto& [name, value] : values->items()) {
      if (value.is_null() && variables.contains(name)) value = variables.at(name);
    }
  }
  if (arguments.is_object())
    std::erase_if(arguments.get_ref<json::object_t&>(),
                  [](const auto& each) { return each.second.is_null(); });
}

void add_defaults(json& model) {
  for (json& service : members_at(model, "services")) {
    add_service_defaults(service);
    if (member_at(service, {"networks"}).contains("default"))
      model["networks"].emplace("default", json::object());
  }
  const std::string prefix = find_text(model, "name") + "_";
  for (const char* kind : {"networks", "volumes", "secrets", "configs"}) {
    for (const auto& [key, resource] : members_at(model, kind).items()) {
      // Older files have the name inside "external".
      if (const json external = member_at(resource, {"external"}); external.is_object()) {
        resource.update(external);
        resource["external"] = true;
      }
      resource.emplace("name", member_at(resource, {"external"}) == true ? key : prefix + key);
    }
  }
}

}  // namespace dockherd::compose
