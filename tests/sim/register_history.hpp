// Decides whether what clients saw of one register is linearizable: whether all operations can be
// put into one order that agrees with their results and with real time. Pure.
//
// The register holds a list, and each operation reads it and appends its own number, or removes it.
// So each result shows the whole order before it, and no search through orders is needed.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace dockherd::sim {

struct RegisterOperation {
  bool removes = false;
  std::int64_t invoked = 0;  ///< Moments are numbered in the order in which they happen.
  /// When it was acknowledged. Without that it may have taken effect or not, at any later time.
  std::optional<std::int64_t> acknowledged = std::nullopt;
  /// The list that it read before it wrote. Without one it has written nothing.
  std::optional<std::vector<int>> read = std::nullopt;
};

struct RegisterHistory {
  std::map<int, RegisterOperation> operations;  ///< By number. The first creates the register.
  /// When a whole and quiet herd first said that the register does not exist.
  std::optional<std::int64_t> found_absent = std::nullopt;
};

/// Sentences on what is not linearizable; none when the history is.
std::vector<std::string> violations_in(const RegisterHistory& history);

}  // namespace dockherd::sim
