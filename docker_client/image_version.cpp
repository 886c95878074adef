#include "docker_client/image_version.hpp"

#include "base/json_path.hpp"

namespace dockherd::docker_client {

std::string version_key(const ObjectText& image) {
  const auto root = ObjectText::sliced(image.find("RootFS"));
  std::string key(root ? root->find("Layers") : "");
  const auto config = parse_json(image.find("Config"));
  if (!config) return key;
  for (const char* name : {"Cmd", "Entrypoint", "Env", "ExposedPorts", "Healthcheck", "Labels",
                           "StopSignal", "User", "Volumes", "WorkingDir"}) {
    // Daemons differ in how they write what is not set.
    const json& value = member_at(*config, {name});
    const bool is_set = value.is_string() ? !find_text(*config, name).empty() : !value.empty();
    if (is_set) key.append(name).append(dump_json(value));
  }
  return key;
}

bool run_alike(std::string_view one, std::string_view other) {
  const auto first = ObjectText::sliced(one), second = ObjectText::sliced(other);
  return first && second && version_key(*first) == version_key(*second);
}

bool is_same_build(json one, json other) {
  for (json* const image : {&one, &other}) {
    // Daemons before version 25 do not show it.
    if (member_at(*image, {"Config", "Healthcheck"}).is_object())
      (*image)["Config"]["Healthcheck"].erase("StartInterval");
  }
  return find_text(one, "Created") == find_text(other, "Created") &&
         run_alike(dump_json(one), dump_json(other));
}

}  // namespace dockherd::docker_client
