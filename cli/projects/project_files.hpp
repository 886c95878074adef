// The secrets and configs that the herd has for a project.
#pragma once

#include "cli/containers/project_view.hpp"
#include "compose/translation/project_specs.hpp"

namespace dockherd::cli {

/// Refuses what belongs to an operator, unless that is `caller`: its owner could read what is put
/// into it. `thing` is a service, a secret or a config, as the API has it.
Result<void> check_is_own(const json& thing, const std::string& caller);

/// Borrows the client.
class StoredProjectFiles {
 public:
  enum class Step { none, create, update };

  StoredProjectFiles(HerdClient& herd, compose::ProjectNames names)
      : herd_(herd), names_(std::move(names)) {}

  Result<void> read(const std::string& caller);
  /// What store() would do.
  Result<Step> step_for(const compose::ProjectFile& file);
  Result<void> store(const compose::ProjectFile& file, Step step);
  /// The data of a config; empty when there is none.
  std::string config(const std::string& name) const;

  /// The volumes that local files have been copied into.
  std::set<std::string> seeded_volumes();

  bool is_bundle(const std::string& name) const {
    return name.starts_with(names_.full() + "_files-");
  }
  /// Removes the bundles of local files that neither a service nor its rollback needs.
  void remove_old_bundles(const ProjectServices& present);

 private:
  Result<json> send_update(const compose::ProjectFile& file, const std::string& query);

  HerdClient& herd_;
  compose::ProjectNames names_;
  std::map<std::string, std::map<std::string, json>> known_;  // By kind and name.
};

}  // namespace dockherd::cli
