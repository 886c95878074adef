// Whether a container can move, what goes with it, and whether it has to stop first. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>
#include "agent/actions/actions.hpp"
#include "base/json_path.hpp"

namespace dockherd::agent {

/// What a container has changed in its image's files.
struct FileChanges {
  std::set<std::string> written;  ///< As an archive names them: "etc", "etc/motd".
  bool needs_commit = false;      ///< An archive cannot carry them, as when files were deleted.
  /// A file outside of the folders for settings, logs, caches and temporary files; empty: none.
  std::string data;
};

/// `list`: the answer to GET /containers/ID/changes. Leaves out the mount points that Docker has
/// created.
Result<FileChanges> read_changes(std::string_view list, const json& inspection);

/// What the container's daemon says.
struct MoveFacts {
  json inspection;
  FileChanges changes;
  json origin;                ///< See origin_of().
  json new_image;             ///< The inspection of an update's image; null when the host lacks it.
  std::vector<json> volumes;  ///< The inspections of those that it mounts.
  std::int64_t cpus = 0;      ///< The host's.
  std::string_view containers = "[]";  ///< The host's list of all containers.
  std::set<std::string> linked_networks;
  std::set<std::string> lost;  ///< The ids of lost hosts' containers.
};

struct MovePlan {
  std::string id;
  std::string name;
  json inspection;
  json body;  ///< To recreate it.
  json origin;
  std::string former_addresses;  ///< The new container's former_addresses_label.
  std::string image_id;          ///< Of the new container, on this host.
  bool updates = false;          ///< Changed files are not copied.
  bool stays = false;            ///< On its host.
  bool is_current = false;       ///< An update has nothing to do.
  std::string dropped;           ///< A file with data that an update leaves behind.
  /// Set when the body is a new specification, which is checked for this user like any create.
  std::optional<trust::Principal> specified_by;
  bool may_lose_files = false;
  bool runs = false;
  std::string
      stops_because;  ///< "its volume data is copied"; empty: it starts first, or does not run.
  std::vector<json> copied_volumes;
  /// A privileged container may have written to them, with attributes that only such a one sees.
  bool copies_all_attributes = false;
  std::set<std::string>
      sharers;  ///< The ids of containers that mount a copied volume, and go along.
  std::vector<json> other_volumes;  ///< Their contents are not on this host's daemon.

  std::vector<std::string> copied_volume_names() const;
  bool starts_first() const { return runs && stops_because.empty(); }
};

/// Whether the contents of a volume, by its inspection, are files of its own daemon.
bool is_plain_volume(const json& volume);

/// Makes a HostConfig mount the container's anonymous volumes by their names, as Compose does when
/// it recreates a container.
void name_anonymous_volumes(json& host_config, const json& inspection);

/// The name of the image that an update is to use.
std::string image_wanted(const json& origin, const MoveOptions& options);

/// Fails with `declined` and the reason when the container has to stay.
Result<MovePlan> plan_move(MoveFacts facts, const MoveOptions& options);

}  // namespace dockherd::agent
