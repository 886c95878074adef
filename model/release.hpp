// What a client asks the herd to deploy, and what the herd answers. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/json_structs.hpp"
#include "model/service_spec.hpp"

namespace dockherd::model {

/// The status that refuses a release while another one of its project is in progress.
inline constexpr int release_in_progress_status = 423;
/// On a service that is stopped: how many replicas it had.
inline constexpr const char* stopped_replicas_label = "dockherd.project.stopped-replicas";
/// On the config that lists the local files that were copied into a volume.
inline constexpr const char* seeded_volume_label = "dockherd.project.volume";

/// A bundle of local files is a config that is named after its contents, and so never changes.
inline bool is_bundle_name(const std::string& project, const std::string& name) {
  const std::string prefix = project + "_files-";
  constexpr std::size_t hash_digits = 16, max_name_length = 63;
  return name.starts_with(prefix) &&
         name.size() == std::min(prefix.size() + hash_digits, max_name_length) &&
         name.find_first_not_of("0123456789abcdef-", prefix.size()) == name.npos;
}

struct ReleaseService {
  ServiceSpec spec;                ///< It refers to networks, secrets and configs by name.
  std::string registry_auth = {};  ///< As in the header X-Registry-Auth.

  const std::string& name() const { return spec.name; }
};
DOCKHERD_JSON_STRUCT(ReleaseService, spec, registry_auth)

struct ReleaseFile {
  std::string kind;  ///< "secret" or "config".
  std::string name;
  std::map<std::string, std::string> labels;
  std::string data;  ///< Base64.

  std::string key() const { return kind + "/" + name; }
  bool operator==(const ReleaseFile&) const = default;
};
DOCKHERD_JSON_STRUCT(ReleaseFile, kind, name, labels, data)

struct ReleaseRequest {
  std::vector<ReleaseService> services;  ///< Each after those that it depends on.
  std::vector<ReleaseFile> files;
  std::set<std::string> keep;   ///< Services that stay although they are not listed, as "debug".
  bool remove_orphans = false;  ///< Also remove the services of other Compose files.
  std::string commit;
  std::string directory;       ///< Where the client has the Compose file.
  bool strict = false;         ///< Refuse a release that has risks.
  bool accepts_risks = false;  ///< The user has confirmed them, as a strict herd requires.
  bool dry_run = false;
  /// For a dry run: what the client will create before it sends the release.
  std::set<std::string> new_networks, new_configs;
};
DOCKHERD_JSON_STRUCT(ReleaseRequest, services, files, keep, remove_orphans, commit, directory,
                     strict, accepts_risks, dry_run, new_networks, new_configs)

/// Validates the request and its specifications. An error names the field.
Result<ReleaseRequest> read_release_request(const json& body);

/// Leaves only the services with these keys, and the files that they use.
void limit_to_services(ReleaseRequest& request, const std::set<std::string>& keys);

struct RollbackRequest {
  std::int64_t release = 0;  ///< 0: the previous one. That cancels a release in progress.
  bool dry_run = false, accepts_risks = false;
};
DOCKHERD_JSON_STRUCT(RollbackRequest, release, dry_run, accepts_risks)

Result<RollbackRequest> read_rollback_request(const json& body);

struct ReleaseChange {
  std::string subject;       ///< "web", or "secret shop_password".
  std::string verb;          ///< "created", "updated" or "removed".
  std::string details = {};  ///< Never has the value of a variable.

  /// "web: updated (image)".
  std::string text(bool is_dry_run = false) const;
};
DOCKHERD_JSON_STRUCT(ReleaseChange, subject, verb, details)

struct ReleasePlan {
  std::int64_t number = 0;    ///< Of the new release; 0 in a dry run, and if none is needed.
  std::int64_t restores = 0;  ///< The release that a rollback goes back to.
  bool cancels = false;       ///< A rollback has found release `number` in progress, and ends it.
  std::vector<ReleaseChange> changes;
  std::vector<std::string> warnings;
  std::vector<std::string> risks;            ///< Likely mistakes, which a user should confirm.
  bool is_strict = false;                    ///< The herd refuses risks that are not confirmed.
  std::map<std::string, std::string> hosts;  ///< In a dry run: where each service would run.
};
DOCKHERD_JSON_STRUCT(ReleasePlan, number, restores, cancels, changes, warnings, risks, is_strict,
                     hosts)

/// The refusal of a herd with `strictDeploys`.
Error unconfirmed_risks(const std::vector<std::string>& risks);

inline std::string volume_removal_risk(const std::string& project) {
  return "this deletes the volumes of " + project + " with all their data";
}

/// Describes the risk if `spec` has several replicas that write to one volume and `before` has
/// not. Otherwise it is empty. `before` is empty for a new service.
std::string shared_volume_risk(const ServiceSpec& before, const ServiceSpec& spec);

}  // namespace dockherd::model
