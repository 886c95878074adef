// Finds the containers that a command line chooses, with what is needed to read their output.
#pragma once

#include <string>
#include <vector>

#include "cli/containers/selection.hpp"
#include "cli/herd/herd_client.hpp"

namespace dockherd::cli {

struct ChosenContainer {
  std::string id;     ///< 64 hexadecimal digits.
  std::string shown;  ///< Its name; HOST/NAME where several of those chosen have the same.
  std::string host;
  bool has_terminal = false;
  std::string removed_task = {};  ///< The id of its task, if only its log is left.
};

struct ChosenContainers {
  std::vector<ChosenContainer> found;
  bool all = true;  ///< False when some are missing; standard error names them.
};

/// Asks the herd. Fails when the herd refuses the request, or when no container is found.
Result<ChosenContainers> find_chosen(HerdClient& herd, SelectionFlags selection);

/// The same from an answer of inspect-container. Pure.
std::vector<ChosenContainer> read_chosen(const json& answer);

/// Why some containers in that answer could not be inspected. If they were selected rather than
/// named, one that has been removed meanwhile is no error. Pure.
std::vector<std::string> inspection_errors(const json& answer, bool are_selected);

}  // namespace dockherd::cli
