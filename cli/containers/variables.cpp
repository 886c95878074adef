#include "cli/containers/variables.hpp"

#include <cstdlib>

#include "placement/create_rules.hpp"

namespace dockherd::cli {

std::vector<std::string> with_own_values(const std::vector<std::string>& variables) {
  std::vector<std::string> found;
  for (const std::string& variable : variables) {
    const bool has_value = variable.contains('=') || placement::is_placement_rule(variable);
    const char* own = has_value ? nullptr : std::getenv(variable.c_str());
    if (own != nullptr) {
      found.push_back(variable + "=" + own);
    } else if (has_value) {
      found.push_back(variable);
    }
  }
  return found;
}

}  // namespace dockherd::cli
