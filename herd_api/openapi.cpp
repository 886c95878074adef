#include "herd_api/openapi.hpp"

#include <stdexcept>
#include <utility>

#include "herd_api/openapi_text.hpp"

namespace dockherd::herd_api {

namespace {

/// The text is built into the program; tests check that it is JSON.
json own_document(std::string_view text) {
  auto document = parse_json(text);
  if (!document) throw std::logic_error("openapi: " + document.error().message);
  return *std::move(document);
}

json schema_of(const std::string& action, const json& described, const json& fields) {
  json schema{{"type", "object"},
              {"description", described.at("description")},
              {"required", {"action"}},
              {"additionalProperties", false}};
  schema["properties"]["action"] = {{"const", action}};
  for (const json& field : described.at("fields")) {
    const auto& name = field.get_ref<const std::string&>();
    std::string of_this_action = action;
    of_this_action.append(".").append(name);
    schema["properties"][name] = fields.at(fields.contains(of_this_action) ? of_this_action : name);
  }
  if (const auto required = described.find("required"); required != described.end()) {
    for (const json& field : *required) schema["required"].push_back(field);
  }
  for (json example : described.at("examples")) {
    example["action"] = action;
    schema["examples"].push_back(std::move(example));
  }
  return schema;
}

}  // namespace

json openapi_document(std::string_view version) {
  json document = own_document(openapi_paths);
  document["info"]["version"] = version;
  const json actions = own_document(openapi_actions);
  json& schemas = document["components"]["schemas"];
  json& any = schemas["Verb"];
  any["discriminator"]["propertyName"] = "action";
  for (const auto& [action, described] : actions.at("actions").items()) {
    const std::string reference = "#/components/schemas/" + action;
    schemas[action] = schema_of(action, described, actions.at("fields"));
    any["oneOf"].push_back(json{{"$ref", reference}});
    any["discriminator"]["mapping"][action] = reference;
  }
  return document;
}

}  // namespace dockherd::herd_api
