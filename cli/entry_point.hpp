// Runs one command line.
#pragma once

namespace dockherd::cli {

/// Takes the arguments of main(), and returns the exit code.
int run_command_line(int argc, char** argv);

}  // namespace dockherd::cli
