// The table of all commands of the program, with their help.
#pragma once

#include <memory>
#include <span>
#include <string_view>

#include "cli/output/command.hpp"

namespace dockherd::cli {

struct CommandEntry {
  std::string_view name;
  std::string_view group;     ///< Its heading in `dockherd --help`; empty for a synonym.
  std::string_view summary;   ///< A sentence.
  std::string_view examples;  ///< Lines for the end of its help.
  std::unique_ptr<Command> (*make)();
};

std::span<const CommandEntry> command_table();

/// Null when there is none of that name.
const CommandEntry* find_command(std::string_view name);

}  // namespace dockherd::cli
