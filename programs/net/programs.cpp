#include "programs/net/programs.hpp"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <memory>

namespace dockherd::net {

namespace {

constexpr std::size_t longest_output = 1u << 20;
constexpr std::size_t longest_complaint = 300;
constexpr int longest_run_ms = 30'000;

using File = std::unique_ptr<std::FILE, int (*)(std::FILE*)>;

/// Input and output are files without a name: no program can wait for us to read or write.
File unnamed_file(const std::string& text = "") {
  File file(std::tmpfile(), std::fclose);
  if (file == nullptr) return file;
  std::fwrite(text.data(), 1, text.size(), file.get());
  std::rewind(file.get());
  return file;
}

std::string read_all(std::FILE* file) {
  std::string text(longest_output, '\0');
  std::rewind(file);
  text.resize(std::fread(text.data(), 1, text.size(), file));
  return text;
}

/// A program that hangs would hold up all later requests.
void kill_unless_it_ends(pid_t child) {
  pollfd process{static_cast<int>(::syscall(SYS_pidfd_open, child, 0)), POLLIN, 0};
  if (process.fd < 0) return;
  if (::poll(&process, 1, longest_run_ms) == 0) ::kill(child, SIGKILL);
  ::close(process.fd);
}

/// Its exit code; -1: it did not run or was killed.
int run_with(std::vector<std::string>& command, std::FILE* input, std::FILE* output) {
  std::vector<char*> arguments;
  arguments.reserve(command.size() + 1);
  for (std::string& word : command) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_adddup2(&files, fileno(input), STDIN_FILENO);
  posix_spawn_file_actions_adddup2(&files, fileno(output), STDOUT_FILENO);
  posix_spawn_file_actions_adddup2(&files, fileno(output), STDERR_FILENO);
  pid_t child = 0;
  const int error =
      posix_spawnp(&child, arguments.front(), &files, nullptr, arguments.data(), environ);
  posix_spawn_file_actions_destroy(&files);
  if (error != 0) {
    errno = error;
    return -1;
  }
  kill_unless_it_ends(child);
  int status = 0;
  while (waitpid(child, &status, 0) < 0) {
    if (errno != EINTR) return -1;
  }
  return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

}  // namespace

Result<std::string> run_program(std::vector<std::string> command, const std::string& input) {
  const std::string name = command.front();
  const File given = unnamed_file(input);
  const File written = unnamed_file();
  if (given == nullptr || written == nullptr) {
    return Error(errc::internal, std::string("a temporary file: ") + std::strerror(errno));
  }
  errno = 0;
  const int code = run_with(command, given.get(), written.get());
  const int why = errno;
  std::string text = read_all(written.get());
  if (code == 0) return text;
  if (code < 0 && why == ENOENT) {
    return Error(errc::not_found, name + " is not installed");
  }
  std::replace(text.begin(), text.end(), '\n', ' ');
  // The reason stands at the end.
  if (text.size() > longest_complaint) text.erase(0, text.size() - longest_complaint);
  return Error(errc::declined, name + " failed: " + text);
}

void complain_of(const std::string& what) {
  std::fputs(("dockherd-net: " + what + "\n").c_str(), stderr);
}

}  // namespace dockherd::net
