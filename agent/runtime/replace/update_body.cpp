#include "agent/runtime/replace/update_body.hpp"

#include <algorithm>

namespace dockherd::agent {

json origin_named(const std::string& name, const json& image) {
  json origin{{"Name", name}};
  for (const char* key : {"Id", "Created", "Config"}) origin[key] = member_at(image, {key});
  return origin;
}

json origin_of(const json& inspection, const json& image) {
  const json& config = member_at(inspection, {"Config"});
  const std::string name = find_text(config, "Image");
  const auto told = parse_json(text_at(config, {"Labels", origin_label}));
  if (name.starts_with(moved_image_prefix) && told && told->is_object()) return *told;
  return origin_named(name, image);
}

void leave_out_inherited(json& body, const json& image_config) {
  const auto is_inherited = [&](const char* key) {
    const json &own = member_at(body, {key}), &given = member_at(image_config, {key});
    return own == given || ((own.empty() || own == json::array({""})) && given.empty());
  };
  // With an entrypoint of its own a container gets no command from its image.
  if (is_inherited("Entrypoint") && is_inherited("Cmd")) body.erase("Cmd");
  for (const char* key : {"Entrypoint", "User", "WorkingDir", "StopSignal"}) {
    if (is_inherited(key)) body.erase(key);
  }
  json& variables = body["Env"];
  for (const json& given : member_at(image_config, {"Env"})) {
    if (variables.is_array())
      variables.erase(std::remove(variables.begin(), variables.end(), given), variables.end());
  }
  for (const char* key : {"Labels", "ExposedPorts", "Volumes", "Healthcheck"}) {
    json& own = body[key];
    for (const auto& [name, given] : member_at(image_config, {key}).items()) {
      // A committed image has the labels of a container: its owner, its project, its rules.
      const bool stays = name.starts_with("dockherd.") || name.starts_with("com.docker.") ||
                         member_at(body, {"HostConfig", "PortBindings"}).contains(name);
      if (!stays && own.contains(name) && own[name] == given) own.erase(name);
    }
  }
  if (body["Healthcheck"].empty()) body.erase("Healthcheck");
  body["Labels"].erase(origin_label);
}

}  // namespace dockherd::agent
