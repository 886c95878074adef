#include "engine_api/herd/needed_version.hpp"

#include "base/json_path.hpp"
#include "base/json_reader.hpp"

namespace dockherd::engine_api {

namespace {

using docker_client::ApiVersion;

class Needs {
 public:
  void add(const json& value, ApiVersion version, const char* feature) {
    const bool is_no_text = value.is_string() && value.get_ref<const std::string&>().empty();
    if (!value.empty() && !is_no_text && value != false && value != 0) add(version, feature);
  }
  void add(ApiVersion version, const char* feature) {
    if (!newest_ || version > newest_->version) newest_ = NeededVersion{version, feature};
  }
  std::optional<NeededVersion> newest() const { return newest_; }

 private:
  std::optional<NeededVersion> newest_;
};

/// The versions are those of the Engine API's version history.
void add_mount(const json& mount, Needs& needs) {
  if (find_text(mount, "Type") == "image") needs.add({1, 48}, "a mounted image");
  needs.add(member_at(mount, {"VolumeOptions", "Subpath"}), {1, 45}, "a volume's subpath");
  needs.add(member_at(mount, {"TmpfsOptions", "Options"}), {1, 46}, "options of a tmpfs");
  const json& bind = member_at(mount, {"BindOptions"});
  needs.add(member_at(bind, {"CreateMountpoint"}), {1, 42}, "a directory made for a bind");
  needs.add(member_at(bind, {"ReadOnlyForceRecursive"}), {1, 44}, "a recursively read-only bind");
}

}  // namespace

std::optional<NeededVersion> needed_version(const json& create_body) {
  Needs needs;
  for (const json& mount : member_at(create_body, {"HostConfig", "Mounts"}))
    add_mount(mount, needs);
  needs.add(member_at(create_body, {"HostConfig", "Annotations"}), {1, 43}, "an annotation");
  needs.add(member_at(create_body, {"Healthcheck", "StartInterval"}), {1, 44},
            "a health check's start interval");
  // Do not look at the MAC address: every inspection has one, and clients send inspections back.
  for (const json& endpoint : endpoints_in_create(create_body))
    needs.add(member_at(endpoint, {"GwPriority"}), {1, 48}, "a gateway's priority");
  return needs.newest();
}

}  // namespace dockherd::engine_api
