#include "engine_api/images/layer_filter.hpp"

#include <algorithm>
#include "base/json_fields.hpp"
#include "trust/token.hpp"

namespace dockherd::engine_api {

namespace {

constexpr std::string_view sha256_prefix = "sha256:";

/// Docker before 25 names a layer's folder by the hash of this document (moby,
/// image/v1/imagev1.go).
std::string legacy_id(const std::string& chain_id, const std::string& parent,
                      std::string_view epoch) {
  std::string text =
      R"({"container_config":{"Hostname":"","Domainname":"","User":"","AttachStdin":false,)"
      R"("AttachStdout":false,"AttachStderr":false,"Tty":false,"OpenStdin":false,)"
      R"("StdinOnce":false,"Env":null,"Cmd":null,"Image":"","Volumes":null,"WorkingDir":"",)"
      R"("Entrypoint":null,"OnBuild":null,"Labels":null},"created":)";
  text += quote_json(epoch) + R"(,"layer_id":)" + quote_json(chain_id);
  if (!parent.empty()) text += R"(,"parent":"sha256:)" + parent + '"';
  return trust::hash_of(text + "}");
}

/// Names a layer together with all below it (OCI image specification, "Layer ChainID").
std::string chain_id_of(const std::string& below, const std::string& layer) {
  return below.empty() ? layer : std::string(sha256_prefix) + trust::hash_of(below + " " + layer);
}

}  // namespace

Layers layers_in(std::string_view inspection) {
  const JsonReader image(parse_json(inspection));
  return image.object("RootFS").strings("Layers", limits::ids_per_request);
}

std::size_t common_base(const Layers& one, const Layers& other) {
  const auto ends = std::mismatch(one.begin(), one.end(), other.begin(), other.end());
  return static_cast<std::size_t>(ends.first - one.begin());
}

std::set<std::string> layer_files(const Layers& layers, std::size_t known, std::string_view epoch) {
  const auto needed = layers.begin() + static_cast<std::ptrdiff_t>(std::min(known, layers.size()));
  std::set<std::string> files;
  std::string chain_id, folder;
  for (auto layer = layers.begin(); layer != needed && layer->starts_with(sha256_prefix); ++layer) {
    chain_id = chain_id_of(chain_id, *layer);
    folder = legacy_id(chain_id, folder, epoch);
    // A layer that comes again further up has one file for both places.
    if (std::find(needed, layers.end(), *layer) != layers.end()) continue;
    files.insert(folder + "/layer.tar");
    files.insert("blobs/sha256/" + layer->substr(sha256_prefix.size()));
  }
  return files;
}

}  // namespace dockherd::engine_api
