// Recognizes a service's containers by their names, which every agent knows. Pure.
#pragma once

#include <string_view>

namespace dockherd::agent {

/// The SERVICE of SERVICE.SLOT.ID, or empty for any other name.
inline std::string_view service_of_task_name(std::string_view name) {
  constexpr std::size_t id_length = 25;
  const std::size_t before_id = name.rfind('.');
  if (before_id == name.npos || name.size() - before_id - 1 != id_length) return {};
  const std::size_t before_slot = name.substr(0, before_id).rfind('.');
  return before_slot == name.npos ? std::string_view() : name.substr(0, before_slot);
}

}  // namespace dockherd::agent
