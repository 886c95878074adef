// The base class of all commands, and the program's exit codes.
#pragma once

#include <string>
#include <vector>

#include "base/version.hpp"

namespace CLI {
class App;
}

namespace dockherd::cli {

/// The program's exit codes. `exec` also returns those of the command that it ran.
namespace exit_code {
inline constexpr int done = 0;
inline constexpr int failed = 1;          ///< At least one of several things was not done.
inline constexpr int usage = 2;           ///< The command line is not understood.
inline constexpr int time_is_over = 124;  ///< As with timeout(1).
inline constexpr int no_herd = 125;       ///< No host answers, or the herd does not let us in.
inline constexpr int interrupted = 130;   ///< Ctrl-C ended the waiting.
}  // namespace exit_code

/// What --version prints: "dockherd 0.2.0\n".
inline std::string version_text() {
  return "dockherd " + version() + "\n";
}

/// One command. Its flags are its members; declare() says which option fills which.
/// Lifecycle: made for one command line: declare(), the arguments are read, run().
class Command {
 public:
  virtual ~Command() = default;

  /// Declares options and arguments. A command that calls app.prefix_command() gets the words after
  /// them by take_rest(), from the first word on that is no option: a command line for a container.
  virtual void declare(CLI::App& app) = 0;
  virtual void take_rest(std::vector<std::string> /*words*/) {}
  /// It gets the words after "--" instead, so that options may follow its arguments.
  virtual bool has_rest_after_dashes() const { return false; }
  /// For a command that this program does not have, and that only says so.
  virtual bool ignores_arguments() const { return false; }

  /// Runs the command, prints, and returns the exit code. It may block for as long as it takes.
  virtual int run() = 0;
};

}  // namespace dockherd::cli
