// Starts programs that run for no longer than this process does.
#pragma once

#include <sys/resource.h>
#include <sys/types.h>

#include <csignal>
#include <optional>
#include <string>
#include <vector>

namespace dockherd {

struct ChildCommand {
  std::vector<std::string> words;  ///< The program's path, and its arguments.
  std::string log;                 ///< The file for its outputs.
  /// Its only variables; without a list it gets ours.
  std::optional<std::vector<std::string>> environment = {};
  bool keeps_standard_output = false;  ///< That one stays ours, and does not go to the log.
  int signal_at_our_end = SIGKILL;
  rlim_t most_descriptors = RLIM_INFINITY;
  bool leads_group = false;  ///< Then ChildProcess also kills the processes that it has started.
  std::string input = "/dev/null";  ///< The file that it reads as its standard input.
};

/// Returns -1, with errno, when there is no process. A program that cannot be started is like one
/// that has ended without a word.
pid_t start_child(ChildCommand command);

/// A child that also ends with this object.
class ChildProcess {
 public:
  explicit ChildProcess(ChildCommand command) : process_(start_child(std::move(command))) {}
  ~ChildProcess();
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  bool runs();
  /// Whether runs() has seen it exit with 0.
  bool has_succeeded() const { return status_ == 0; }

 private:
  pid_t process_;
  int status_ = -1;
};

}  // namespace dockherd
