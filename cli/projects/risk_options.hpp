// How commands treat likely mistakes: they ask on a terminal, and warn scripts.
#pragma once

#include <string>
#include <vector>

#include "base/error.hpp"
#include "cli/output/command.hpp"

namespace dockherd::cli {

struct RiskOptions {
  bool assumes_yes = false, is_strict = false;

  /// `example` ends "such as".
  void declare(CLI::App& app, const std::string& example);
  /// Prints the risks as warnings, and returns whether the user has confirmed them. Fails if the
  /// user declines, and with --strict.
  Result<bool> confirm_risks(const std::vector<std::string>& risks) const;
};

}  // namespace dockherd::cli
