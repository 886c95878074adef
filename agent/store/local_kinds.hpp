// The kinds of values that an agent keeps on its host. This is a stored format.
#pragma once

#include <array>

#include "base/move_names.hpp"

namespace dockherd::agent {

struct LocalKind {
  /// The label that holds a value where there is no database. Null: it is not kept there.
  const char* label;
  const char* prefix;  ///< Of the values' names.
  /// Whether the volumes have the herd as their owner. Otherwise they have no other label at all.
  /// Either way an operator cannot forge one, because their volumes always get an owner.
  bool has_owner = false;
  /// Other agents look for the label, so it is written in addition to the database.
  bool is_public = false;
};

inline constexpr LocalKind stored_replicas{"dockherd.card", "dockherd-card-", true};
inline constexpr LocalKind stored_primary_notes{"dockherd.primary", "dockherd-storage-primary-",
                                                true};
inline constexpr LocalKind stored_switch{move_label, "dockherd-off-"};
/// A prune through any agent spares the containers that these labels name.
inline constexpr LocalKind stored_moves{move_label, "dockherd-move-", false, true};
inline constexpr std::array labelled_kinds{stored_replicas, stored_primary_notes, stored_switch,
                                           stored_moves};

inline constexpr LocalKind stored_tombstones{nullptr, "tombstone/"};
inline constexpr LocalKind stored_restores{nullptr, "restoring/"};
inline constexpr LocalKind stored_routes{nullptr, "routes"};
inline constexpr LocalKind stored_disk{nullptr, "disk"};
inline constexpr LocalKind stored_ledger{nullptr, "problems"};
inline constexpr LocalKind stored_brought_images{nullptr, "images"};

}  // namespace dockherd::agent
