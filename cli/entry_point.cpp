#include "cli/entry_point.hpp"

#include <cstdio>
#include <exception>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "cli/command_line.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

/// Makes it a failure when the output could not be written, unless its reader has closed it.
int end_with(int code) {
  if (output_is_written() || reader_has_left()) return code;
  return complain("standard output cannot be written",
                  code == exit_code::done ? exit_code::failed : code);
}

}  // namespace

int run_command_line(int argc, char** argv) {
  try {
    const CommandLine line =
        parse_command_line(std::vector<std::string>(argv + (argc > 0 ? 1 : 0), argv + argc));
    if (const auto* text = std::get_if<PrintAndExit>(&line)) {
      std::fputs(text->text.c_str(), text->exit_code == exit_code::done ? stdout : stderr);
      return end_with(text->exit_code);
    }
    return end_with(std::get<std::unique_ptr<Command>>(line)->run());
  } catch (const std::exception& error) {
    return complain(std::string("cannot go on: ") + error.what(), exit_code::failed);
  }
}

}  // namespace dockherd::cli
