// The configs that `up` uploads beside a release: bundles of local files, and the lists of the
// files that it has copied into volumes.
#pragma once

#include "cli/herd/herd_client.hpp"
#include "compose/translation/project_specs.hpp"

namespace dockherd::cli {

/// Borrows the client.
class StoredProjectFiles {
 public:
  explicit StoredProjectFiles(HerdClient& herd) : herd_(herd) {}

  Result<void> read(const std::string& full_name, const std::string& caller);
  /// Does nothing if the herd has that data already.
  Result<void> store(const compose::ProjectFile& file);
  /// The data of a config; empty when there is none.
  std::string config(const std::string& name) const;
  /// The volumes that local files have been copied into.
  std::set<std::string> seeded_volumes() const;
  void remove_bundles_except(const std::set<std::string>& needed);

 private:
  HerdClient& herd_;
  std::string project_;
  std::map<std::string, json> known_;  // By name.
};

}  // namespace dockherd::cli
