#include "engine_api/images/layerless_image.hpp"

#include "base/json_path.hpp"
#include "base/json_reader.hpp"
#include "base/tar_writer.hpp"

namespace dockherd::engine_api {

namespace {

json member_or(const json& object, const char* key, const json& otherwise) {
  const json* found = find_member(object, key);
  return found == nullptr || found->is_null() ? otherwise : *found;
}

}  // namespace

bool has_no_layers(std::string_view inspection) {
  const json root = member_at(json_or_null(inspection), {"RootFS"});
  return root.is_object() && member_at(root, {"Layers"}).empty();
}

std::string layerless_archive(std::string_view inspection, const std::vector<std::string>& names) {
  const auto parsed = parse_json(inspection);
  const json image = parsed ? *parsed : json::object();
  const json configuration{{"architecture", member_or(image, "Architecture", "amd64")},
                           {"os", member_or(image, "Os", "linux")},
                           {"created", member_or(image, "Created", "1970-01-01T00:00:00Z")},
                           {"config", member_or(image, "Config", json::object())},
                           {"rootfs", {{"type", "layers"}, {"diff_ids", json::array()}}}};
  const json manifest = json::array(
      {json{{"Config", "config.json"}, {"RepoTags", names}, {"Layers", json::array()}}});
  return archive_of(
      {{"config.json", dump_json(configuration)}, {"manifest.json", dump_json(manifest)}});
}

}  // namespace dockherd::engine_api
