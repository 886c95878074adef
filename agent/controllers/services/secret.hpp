// The record of a secret or a config. They differ only in who may read their data. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "base/json_structs.hpp"

namespace dockherd::agent {

inline const std::string secrets_prefix = "secret/", configs_prefix = "config/";
/// Of other records that have a member "sealed".
inline const std::string certificates_prefix = "certificate/", releases_prefix = "release/",
                         file_versions_prefix = "file-version/";

struct StoredFile {
  std::string id, name, owner;
  std::int64_t created = 0, updated = 0;  ///< Milliseconds since 1970.
  std::int64_t index = 0;                 ///< Swarm's Version.Index.
  std::int64_t version = 0;               ///< Grows when the data changes.
  std::string last_change;                ///< See Service.
  std::map<std::string, std::string> labels;
  json sealed;  ///< The data; see trust::seal().
};
DOCKHERD_JSON_STRUCT(StoredFile, id, name, owner, created, updated, index, version, last_change,
                     labels, sealed)

/// A record that never changes: the contents of a release, or one version of a secret or a config.
struct SealedRecord {
  std::string owner;
  json sealed;
};
DOCKHERD_JSON_STRUCT(SealedRecord, owner, sealed)

/// `key` is that of the secret or the config.
inline std::string file_version_key(const std::string& key, std::int64_t version) {
  return file_versions_prefix + key + "/" + std::to_string(version);
}

}  // namespace dockherd::agent
