// The networks that every Docker daemon has.
#pragma once

#include <string_view>

namespace dockherd {

inline bool is_predefined_network(std::string_view name) {
  return name == "bridge" || name == "host" || name == "none";
}

}  // namespace dockherd
