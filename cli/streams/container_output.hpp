// Writes the output of containers to this program's own outputs.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "docker_client/output_frames.hpp"

namespace dockherd::cli {

/// Writes at once: what a container says on its standard error to ours, all else to standard
/// output.
void pass_on(docker_client::Output of, std::string_view bytes);

/// Puts the container's name before each line, padded to the same width, and on a terminal
/// in a colour of its own. Pure.
class NamedLines {
 public:
  NamedLines(const std::vector<std::string>& names, bool coloured);

  /// `text` has one line or several; the last one gets a newline if it has none.
  std::string of(std::size_t name, std::string_view text) const;

 private:
  std::vector<std::string> heads_;  ///< "web-1  | ".
};

}  // namespace dockherd::cli
