#include "agent/runtime/replace/update_body.hpp"

#include <algorithm>
#include <cctype>
#include <string_view>

namespace dockherd::agent {

namespace {

std::string name_of_variable(const std::string& variable) {
  return variable.substr(0, variable.find('='));
}

bool may_be_secret(const std::string& variable) {
  // An address with a password, or a key in PEM form.
  if (variable.contains('@') || variable.contains("-----")) return true;
  std::string name = name_of_variable(variable);
  for (char& c : name) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  constexpr std::string_view words[] = {"PASS", "SECRET", "TOKEN", "CREDENTIAL", "PRIVATE", "SALT",
                                        "AUTH", "PW",     "KEY",   "DSN",        "PIN"};
  return std::ranges::any_of(words, [&](std::string_view word) { return name.contains(word); });
}

/// "NAME=value" as `config` has it, or `otherwise`.
json variable_in(const json& config, const std::string& name, const json& otherwise) {
  for (const json& variable : member_at(config, {"Env"})) {
    if (variable.is_string() && name_of_variable(variable.get<std::string>()) == name)
      return variable;
  }
  return otherwise;
}

}  // namespace

json origin_named(const std::string& name, const json& image) {
  json origin{{"Name", name}};
  for (const char* key : {"Id", "Created", "Config"}) origin[key] = member_at(image, {key});
  return origin;
}

json origin_of(const json& inspection, const json& image) {
  const json& config = member_at(inspection, {"Config"});
  const std::string name = find_text(config, "Image");
  auto told = parse_json(text_at(config, {"Labels", origin_label}));
  if (!name.starts_with(moved_image_prefix) || !told || !told->is_object())
    return origin_named(name, image);
  if (member_at(*told, {"Config", "Env"}).is_array()) {
    // Only a name without a value finds a variable.
    for (json& variable : (*told)["Config"]["Env"]) {
      if (variable.is_string())
        variable = variable_in(config, variable.get<std::string>(), variable);
    }
  }
  return *told;
}

std::string origin_label_for(json origin, const json& body) {
  if (!member_at(origin, {"Config", "Env"}).is_array()) return dump_json(origin);
  json variables = json::array();
  for (const json& variable : origin["Config"]["Env"]) {
    if (!variable.is_string()) continue;
    const std::string name = name_of_variable(variable.get<std::string>());
    if (!may_be_secret(variable.get<std::string>())) {
      variables.push_back(variable);
    } else if (variable_in(body, name, variable) == variable) {
      variables.push_back(name);  // Not one that the container sets otherwise: that is its own.
    }
  }
  origin["Config"]["Env"] = std::move(variables);
  return dump_json(origin);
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
