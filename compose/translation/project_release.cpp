#include "compose/translation/project_release.hpp"

#include "trust/base64.hpp"

namespace dockherd::compose {

model::ReleaseRequest release_of(const ProjectSpecs& specs, const ProjectNames& names,
                                 const ProjectFacts& facts) {
  model::ReleaseRequest request;
  for (const json& spec : specs.services)
    request.services.emplace_back().spec = model::ServiceSpec(spec);
  for (const json& body : specs.networks) {
    if (!facts.networks.contains(find_text(body, "Name")))
      request.new_networks.insert(find_text(body, "Name"));
  }
  for (const ProjectFile& file : specs.files) {
    if (file.kind == "configs" && model::is_bundle_name(names.full(), file.name)) {
      request.new_configs.insert(file.name);
    } else {
      request.files.push_back({file.kind == "secrets" ? "secret" : "config", file.name,
                               labels_in(file.labels), trust::to_base64(file.data)});
    }
  }
  return request;
}

}  // namespace dockherd::compose
