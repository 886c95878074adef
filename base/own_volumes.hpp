// The volumes in which the herd keeps its own records and files. Pure.
#pragma once

#include <algorithm>
#include <string_view>

namespace dockherd {

/// Before the name of a volume, in that of an empty one whose label overrules the volume's home.
/// The labels of a volume cannot be changed.
inline constexpr std::string_view home_record_prefix = "dockherd-home-of-";

/// The owner of the herd's records. No user has this name, and no agent lets an operator give a
/// volume another owner.
inline constexpr const char* herd_as_owner = "(herd)";

/// Clients see such a volume only when they ask for it, and no prune through the herd removes it.
inline bool is_own_volume(std::string_view name) {
  constexpr std::string_view prefixes[] = {"dockherd-card-",   "dockherd-home-", "dockherd-job-",
                                           "dockherd-move-",   "dockherd-off-",  "dockherd-shared-",
                                           "dockherd-storage-"};
  return std::ranges::any_of(prefixes,
                             [name](std::string_view each) { return name.starts_with(each); });
}

}  // namespace dockherd
