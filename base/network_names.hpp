// The networks that every Docker daemon has, and the label of those that span the herd.
#pragma once

#include <string_view>

namespace dockherd {

/// Holds a network's NetworkSpan. Docker's API does not show it.
inline constexpr std::string_view span_label = "dockherd.span";

inline bool is_predefined_network(std::string_view name) {
  return name == "bridge" || name == "host" || name == "none";
}

}  // namespace dockherd
