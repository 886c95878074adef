// In which order the services of a release are written and removed. Pure.
#pragma once

#include "agent/controllers/projects/observed_project.hpp"

namespace dockherd::agent {

struct WriteOrder {
  std::vector<std::string> first;
  /// The skipped migrations. Marking them as completed lets their dependents start, so those must
  /// have been written by then.
  std::vector<std::string> last;
  /// A migration that would be replaced is still running. Killing it halfway could leave a database
  /// in a state that no version can use.
  bool waits_for_migration = false;
};

/// Leaves out the removals that can wait until the release has succeeded.
WriteOrder order_of_writes(const StoredRelease& release, const ReleaseContents& contents,
                           const ObservedServices& services);

/// Whether the two have a route or a published port in common, as after a rename.
bool share_clients(const model::ServiceSpec& one, const model::ServiceSpec& other);

}  // namespace dockherd::agent
