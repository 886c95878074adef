// The name of a container that has handed its own to its successor on another host. Pure.
#pragma once

#include <string>
#include <string_view>

namespace dockherd::agent {

inline std::string leaving_name(std::string_view name, std::string_view id) {
  return std::string(name).append("-leaving-").append(id.substr(0, 12));
}

/// Such a container gets no new clients while there are others.
inline bool is_leaving(std::string_view name, std::string_view id) {
  return name.ends_with(leaving_name("", id));
}

}  // namespace dockherd::agent
