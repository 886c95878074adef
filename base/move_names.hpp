// The label and the names by which all parts know the containers of a move (agent/runtime/replace).
// Pure.
#pragma once

#include <string>
#include <string_view>

namespace dockherd {

/// On a volume: a move's record, or that its host is off. On the new container: its token.
inline constexpr const char* move_label = "dockherd.move";

/// On a new container of another specification: the id of the one whose room on the host it gets.
inline constexpr const char* replaces_label = "dockherd.replaces";

/// In the name of a new container, before the token, until it gets the old one's name.
inline constexpr const char* arriving_mark = "-arriving-";

/// Before the token, in the name of a container that holds volumes while they are copied.
inline constexpr const char* volume_sync_prefix = "dockherd-carrier-";

/// Whether it is a volume sync container, or a new container that does not have its name yet.
/// `token`: its move_label.
inline bool serves_a_move(std::string_view name, std::string_view token) {
  return !token.empty() && name.ends_with(token);
}

/// The old container's, once the new one is to have its name.
inline std::string leaving_name(std::string_view name, std::string_view id) {
  return std::string(name).append("-leaving-").append(id.substr(0, 12));
}

/// Such a container gets no new clients while there are others.
inline bool is_leaving(std::string_view name, std::string_view id) {
  return name.ends_with(leaving_name("", id));
}

/// A superseded container gets a new name: its old one, this mark, and the first digits of its id.
inline constexpr std::string_view retired_mark = "-superseded-";

inline bool is_superseded(std::string_view name, std::string_view id) {
  return name.ends_with(std::string(retired_mark).append(id.substr(0, 12)));
}

/// In the name of a container that a failover has replaced, and that has files of its own.
inline constexpr std::string_view before_failover_mark = "-before-failover-";

inline std::string name_before_failover(std::string_view name, std::string_view id) {
  return std::string(name).append(before_failover_mark).append(id.substr(0, 12));
}

inline bool is_from_before_failover(std::string_view name, std::string_view id) {
  return name.ends_with(name_before_failover("", id));
}

/// Before the tag of an image that a move had to make or to rename.
inline constexpr const char* moved_image_prefix = "dockherd-moved:";

}  // namespace dockherd
