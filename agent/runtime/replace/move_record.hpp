// The record of a move, which outlives its agent, and how the move ends according to that record
// and to what the daemons say. Pure.
//
// The record is in the old host's local store. The commit point is the rename of the old container:
// until it has a leaving_name(), the move is rolled back.
//
// Containers that share a volume move as a group, and all end alike. The first one's record has all
// the volumes, and the records of the others. A volume that no container mounts moves by a record
// without a container.
#pragma once

#include <optional>
#include <string>
#include <vector>
#include "agent/runtime/replace/update_body.hpp"
#include "agent/store/local_store.hpp"
#include "base/move_names.hpp"

namespace dockherd::agent {

/// An empty volume on the new host, which exists until the move has ended. It keeps the new
/// container from moving on: the old host would not find it, and would start the old one again.
inline std::string arrival_mark(const std::string& token) {
  return "dockherd-move-" + token + "-arrives";
}

struct MoveRecord {
  std::string token;  ///< Hexadecimal digits, unique to this try.
  std::string id;     ///< The old container's; empty: only volumes move.
  std::string name;
  std::string owner;
  std::string to;    ///< A hostname.
  std::string home;  ///< The home label of the volumes that this move creates there.
  std::vector<std::string> volumes;
  json restart_policy;
  bool ran = false;
  bool starts_first = false;
  bool may_lose_files = false;   ///< It is an update, or start-first was asked for.
  bool may_complete = false;     ///< The new container has succeeded, too, when it exits with 0.
  bool stays = false;            ///< An update: both containers are on this host.
  bool was_handed_over = false;  ///< The old container was seen with a leaving_name().
  bool is_rolled_back =
      false;  ///< It was rolled back, and only the new host is left to be cleared.
  std::vector<MoveRecord> companions;

  std::string volume_name() const {
    return "dockherd-move-" + token + (is_rolled_back ? "-back" : "");
  }
  std::string arriving_name() const { return name + arriving_mark + token; }
  std::string volume_sync_image() const { return volume_sync_prefix + token; }
  std::string volume_sync_name(bool sends) const {
    return volume_sync_prefix + std::string(sends ? "from-" : "to-") + token;
  }
  std::string committed_image() const { return moved_image_prefix + token; }

  bool operator==(const MoveRecord&) const = default;
};

/// What is stored under volume_name().
json stored_form_of(const MoveRecord& record);
/// Nothing when it is damaged.
std::optional<MoveRecord> record_in(const LocalEntry& entry);

struct SeenContainer {
  std::string id;  ///< Empty: there is none.
  std::string name;
  bool runs = false;
  bool has_run = false;
  std::string health;          ///< Empty without a check.
  bool has_completed = false;  ///< It has exited with 0.

  bool is_ready() const { return runs && (health.empty() || health == "healthy"); }
};
SeenContainer seen_in(const json& inspection);

enum class MoveEnding { finish, roll_back, wait };

/// `successor` is nothing while its host does not answer. `has_failed`: this agent has just seen
/// the move fail.
MoveEnding ending_of(const MoveRecord& record, const SeenContainer& old,
                     const std::optional<SeenContainer>& successor, bool has_failed);

/// How a group ends, by how each member would. `is_finishing`: an old container is gone whose
/// successor has its name, so there is no way back.
MoveEnding ending_of_group(const std::vector<MoveEnding>& members, bool is_finishing);

/// Whether what a rolled-back move has left on the new host can be removed without losing data.
bool may_discard(const MoveRecord& record, const SeenContainer& old, const SeenContainer& successor,
                 bool has_failed);

}  // namespace dockherd::agent
