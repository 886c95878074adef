#include "programs/net/programs.hpp"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>

#include "base/owned_descriptor.hpp"

namespace dockherd::net {

namespace {

constexpr std::size_t longest_output = 1u << 20;
constexpr std::size_t longest_complaint = 300;
constexpr itimerspec program_timeout{.it_interval = {}, .it_value = {30, 0}};
constexpr int exit_poll_ms = 20;

/// Input and output are pipes. Ubuntu's AppArmor profile denies `wg` every file outside
/// /etc/wireguard, even one that it inherits.
struct Pipe {
  Pipe() {
    std::array<int, 2> ends{-1, -1};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) return;
    reader = OwnedDescriptor(ends[0]);
    writer = OwnedDescriptor(ends[1]);
  }

  OwnedDescriptor reader, writer;
};

/// Writes as much as fits, and closes the pipe after the last byte.
void write_some(OwnedDescriptor& pipe, std::string_view& input) {
  const ssize_t written = input.empty() ? 0 : ::write(pipe.get(), input.data(), input.size());
  if (written > 0) input.remove_prefix(static_cast<std::size_t>(written));
  if (input.empty()) pipe = OwnedDescriptor();
}

void read_available(const OwnedDescriptor& pipe, std::string& output) {
  std::array<char, 16'384> buffer{};
  for (std::size_t total = 0; total < longest_output;) {
    const ssize_t count = ::read(pipe.get(), buffer.data(), buffer.size());
    if (count <= 0) return;
    total += static_cast<std::size_t>(count);
    if (output.size() < longest_output)
      output.append(buffer.data(), static_cast<std::size_t>(count));
  }
}

/// Returns -1, with errno, if it cannot be started.
pid_t spawn(std::vector<std::string>& command, int input, int output) {
  std::vector<char*> arguments;
  arguments.reserve(command.size() + 1);
  for (std::string& word : command) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_adddup2(&files, input, STDIN_FILENO);
  posix_spawn_file_actions_adddup2(&files, output, STDOUT_FILENO);
  posix_spawn_file_actions_adddup2(&files, output, STDERR_FILENO);
  pid_t child = 0;
  const int error =
      posix_spawnp(&child, arguments.front(), &files, nullptr, arguments.data(), environ);
  posix_spawn_file_actions_destroy(&files);
  errno = error;
  return error == 0 ? child : -1;
}

/// Its exit code; -1: it did not run or was killed. Both pipes keep a reader here, so no write
/// raises SIGPIPE.
int run_with(std::vector<std::string>& command, std::string_view input, std::string& output) {
  Pipe given, written;
  if (!given.reader.is_open() || !written.reader.is_open()) return -1;
  for (const int ours : {given.writer.get(), written.reader.get()})
    ::fcntl(ours, F_SETFL, O_NONBLOCK);
  write_some(given.writer, input);
  const pid_t child = spawn(command, given.reader.get(), written.writer.get());
  if (child < 0) return -1;
  // It ends the wait at once. On a kernel without it, the exit is found by polling.
  const OwnedDescriptor process(static_cast<int>(::syscall(SYS_pidfd_open, child, 0)));
  const OwnedDescriptor timer(::timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK));
  ::timerfd_settime(timer.get(), 0, &program_timeout, nullptr);
  for (;;) {
    std::array<pollfd, 3> events{{{process.get(), POLLIN, 0},
                                  {given.writer.get(), POLLOUT, 0},
                                  {written.reader.get(), POLLIN, 0}}};
    ::poll(events.data(), events.size(), exit_poll_ms);
    int status = 0;
    const pid_t ended = ::waitpid(child, &status, WNOHANG);
    write_some(given.writer, input);
    read_available(written.reader, output);
    if (ended != 0) return ended == child && WIFEXITED(status) ? WEXITSTATUS(status) : -1;
    // A program that hangs would hold up all later requests.
    if (std::uint64_t expiries = 0; ::read(timer.get(), &expiries, sizeof expiries) > 0)
      ::kill(child, SIGKILL);
  }
}

}  // namespace

Result<std::string> run_program(std::vector<std::string> command, const std::string& input) {
  const std::string name = command.front();
  std::string text;
  const int code = run_with(command, input, text);
  const int why = errno;
  if (code == 0) return text;
  if (code < 0 && why == ENOENT) {
    return Error(errc::not_found, name + " is not installed");
  }
  if (code < 0 && text.empty() && why != EAGAIN) text = std::strerror(why);
  std::replace(text.begin(), text.end(), '\n', ' ');
  // The reason stands at the end.
  if (text.size() > longest_complaint) text.erase(0, text.size() - longest_complaint);
  return Error(errc::declined, name + " failed: " + text);
}

void complain_of(const std::string& what) {
  std::fputs(("dockherd-net: " + what + "\n").c_str(), stderr);
}

}  // namespace dockherd::net
