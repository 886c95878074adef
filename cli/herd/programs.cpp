#include "cli/work/programs.hpp"

#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <cstring>

#include "base/owned_descriptor.hpp"

namespace dockherd::cli {

namespace {

Result<pid_t> spawn(std::vector<std::string> words, int input) {
  std::vector<char*> arguments(words.size() + 1);
  for (std::size_t i = 0; i < words.size(); ++i) arguments[i] = words[i].data();
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  if (input >= 0) ::posix_spawn_file_actions_adddup2(&actions, input, STDIN_FILENO);
  pid_t child = 0;
  const int failure =
      ::posix_spawnp(&child, arguments[0], &actions, nullptr, arguments.data(), environ);
  ::posix_spawn_file_actions_destroy(&actions);
  if (failure != 0)
    return Error(errc::not_found,
                 "this needs the program " + words[0] + ": " + std::strerror(failure));
  return child;
}

}  // namespace

Result<int> run_program(std::vector<std::string> words, const Feeder& feed) {
  int ends[] = {-1, -1};
  if (feed && ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) < 0)
    return Error(errc::internal, std::strerror(errno));
  OwnedDescriptor ours(ends[0]);
  auto child = spawn(std::move(words), OwnedDescriptor(ends[1]).get());
  if (!child) return child.error();
  if (feed) feed(ours.get());
  ours = OwnedDescriptor();
  int status = 0;
  while (::waitpid(*child, &status, 0) < 0 && errno == EINTR) continue;
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

void start_program(std::vector<std::string> words) {
  spawn(std::move(words), -1);
}

bool write_all(int descriptor, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t sent = ::send(descriptor, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (sent < 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(sent));
  }
  return true;
}

}  // namespace dockherd::cli
