// Whether a container can move, what goes with it, and whether it has to stand still. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>
#include "agent/verbs/verbs.hpp"
#include "base/json_path.hpp"

namespace dockherd::agent {

/// What a container has changed in its image's files.
struct FileChanges {
  std::set<std::string> written;  ///< As an archive names them: "etc", "etc/motd".
  bool needs_commit = false;      ///< An archive cannot carry them, as when files were deleted.
  /// A file outside of the folders for settings, logs, caches and temporary files; empty: none.
  std::string data;
};

/// `list`: the answer to GET /containers/ID/changes. Leaves out what Docker made to mount things
/// on.
Result<FileChanges> read_changes(std::string_view list, const json& inspection);

/// What the container's daemon says.
struct MoveFacts {
  json inspection;
  FileChanges changes;
  std::vector<json> volumes;      ///< The inspections of those that it mounts.
  std::string containers = "[]";  ///< The host's list of all.
  std::set<std::string> linked_networks;
  std::set<std::string> lost;  ///< The ids of lost hosts' containers.
};

struct MovePlan {
  std::string id;
  std::string name;
  json inspection;
  json body;  ///< To create it anew.
  bool runs = false;
  std::string
      stops_because;  ///< "its volume data is copied"; empty: it starts first, or does not run.
  std::vector<json> copied_volumes;
  std::vector<json> other_volumes;  ///< Their contents are not on this host's daemon.

  bool starts_first() const { return runs && stops_because.empty(); }
};

/// Fails with `declined` and the reason when the container has to stay.
Result<MovePlan> plan_move(MoveFacts facts, const MoveOptions& options);

}  // namespace dockherd::agent
