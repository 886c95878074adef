#include "engine_api/herd/needed_version.hpp"

#include "base/json_reader.hpp"

namespace dockherd::engine_api {

namespace {

using docker_client::ApiVersion;

class Needs {
 public:
  void add(const json* value, ApiVersion version, const char* feature) {
    if (value == nullptr || value->is_null() || value->empty()) return;
    const bool is_no_text = value->is_string() && value->get_ref<const std::string&>().empty();
    if (!is_no_text && *value != false && *value != 0) add(version, feature);
  }
  void add(ApiVersion version, const char* feature) {
    if (!newest_ || version > newest_->version) newest_ = NeededVersion{version, feature};
  }
  std::optional<NeededVersion> newest() const { return newest_; }

 private:
  std::optional<NeededVersion> newest_;
};

const json* member_or_null(const json* object, const char* key) {
  return object != nullptr && object->is_object() ? find_member(*object, key) : nullptr;
}

/// The versions are those of the Engine API's version history.
void add_mount(const json& mount, Needs& needs) {
  if (find_text(mount, "Type") == "image") needs.add({1, 48}, "a mounted image");
  needs.add(member_or_null(member_or_null(&mount, "VolumeOptions"), "Subpath"), {1, 45},
            "a volume's subpath");
  needs.add(member_or_null(member_or_null(&mount, "TmpfsOptions"), "Options"), {1, 46},
            "options of a tmpfs");
  const json* bind = member_or_null(&mount, "BindOptions");
  needs.add(member_or_null(bind, "CreateMountpoint"), {1, 42}, "a directory made for a bind");
  needs.add(member_or_null(bind, "ReadOnlyForceRecursive"), {1, 44},
            "a recursively read-only bind");
}

}  // namespace

std::optional<NeededVersion> needed_version(const json& create_body) {
  Needs needs;
  const json* host_config = member_or_null(&create_body, "HostConfig");
  const json* mounts = member_or_null(host_config, "Mounts");
  if (mounts != nullptr && mounts->is_array()) {
    for (const json& mount : *mounts) add_mount(mount, needs);
  }
  needs.add(member_or_null(host_config, "Annotations"), {1, 43}, "an annotation");
  needs.add(member_or_null(member_or_null(&create_body, "Healthcheck"), "StartInterval"), {1, 44},
            "a health check's start interval");
  const json* endpoints =
      member_or_null(member_or_null(&create_body, "NetworkingConfig"), "EndpointsConfig");
  if (endpoints != nullptr && endpoints->is_object()) {
    for (const json& endpoint : *endpoints) {
      // Do not look at the MAC address: every inspection has one, and clients send inspections
      // back.
      needs.add(member_or_null(&endpoint, "GwPriority"), {1, 48}, "a gateway's priority");
    }
  }
  return needs.newest();
}

}  // namespace dockherd::engine_api
