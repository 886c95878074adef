#include "base/child_process.hpp"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdlib>

namespace dockherd {

namespace {

std::vector<char*> pointers_to(std::vector<std::string>& words) {
  std::vector<char*> pointers;
  pointers.reserve(words.size() + 1);
  for (std::string& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);
  return pointers;
}

}  // namespace

pid_t start_child(ChildCommand command) {
  const std::vector<char*> words = pointers_to(command.words);
  std::vector<char*> variables;
  if (command.environment) variables = pointers_to(*command.environment);
  const pid_t parent = ::getpid(), child = ::fork();
  if (child != 0) return child;
  // Only system calls from here on: the parent's other threads are not in this process.
  ::prctl(PR_SET_PDEATHSIG, command.signal_at_our_end);
  if (::getppid() != parent) ::_exit(EXIT_FAILURE);
  if (command.leads_group) ::setpgid(0, 0);
  std::signal(SIGPIPE, SIG_DFL);
  if (rlimit files{};
      ::getrlimit(RLIMIT_NOFILE, &files) == 0 && files.rlim_max > command.most_descriptors) {
    files = {command.most_descriptors, command.most_descriptors};
    ::setrlimit(RLIMIT_NOFILE, &files);
  }
  const int output = ::open(command.log.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_APPEND, 0600);
  ::dup2(::open(command.input.c_str(), O_RDONLY), STDIN_FILENO);
  if (!command.keeps_standard_output) ::dup2(output, STDOUT_FILENO);
  ::dup2(output, STDERR_FILENO);
  ::close_range(STDERR_FILENO + 1, ~0u, 0);
  ::execve(words.front(), words.data(), command.environment ? variables.data() : environ);
  ::_exit(EXIT_FAILURE);
}

ChildProcess::~ChildProcess() {
  if (!runs()) return;
  ::kill(::getpgid(process_) == process_ ? -process_ : process_, SIGKILL);
  ::waitpid(process_, nullptr, 0);
}

bool ChildProcess::runs() {
  if (process_ > 0 && ::waitpid(process_, &status_, WNOHANG) != 0) process_ = -1;
  return process_ > 0;
}

}  // namespace dockherd
