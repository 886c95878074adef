// Which local files have changed since they were last copied into their volume. Pure.
#pragma once

#include "compose/translation/local_mounts.hpp"

namespace dockherd::cli {

/// By the paths in the volume: the fingerprint and the mode of each file, or "" for a folder.
using SeedManifest = std::map<std::string, std::string>;

struct SeedChanges {
  SeedManifest manifest;  ///< When they are made.
  /// Called by their paths in the volume. Folders are among them only when they are new.
  model::BundledFiles written;
  std::vector<std::string>
      removed;  ///< Files only, as containers may have put others into a folder.

  bool empty() const { return written.empty() && removed.empty(); }
};

enum class SeedScope { changes, all_files, new_volume };

/// A folder that is empty here, as in a fresh checkout, removes nothing.
SeedChanges seed_changes(const compose::LocalMount& mount, const SeedManifest& copied,
                         SeedScope scope);

/// Whether a container has changed the file, so that writing or removing it would lose that.
bool is_changed_by_container(const std::string& path, std::string_view contents_in_volume,
                             const SeedManifest& copied, const SeedChanges& changes);

}  // namespace dockherd::cli
