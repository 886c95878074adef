#include "cli/herd/programs.hpp"

#include <fcntl.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <cstdio>
#include <cstring>

#include "base/owned_descriptor.hpp"
#include "cli/herd/loopback_pair.hpp"
#include "cli/herd/platform.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

Result<pid_t> spawn(std::vector<std::string> words, int input, int output = -1, int errors = -1) {
  std::vector<char*> arguments(words.size() + 1);
  for (std::size_t i = 0; i < words.size(); ++i) arguments[i] = words[i].data();
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  for (const auto& [given, stream] :
       {std::pair(input, STDIN_FILENO), {output, STDOUT_FILENO}, {errors, STDERR_FILENO}}) {
    const int source = given >= 0 ? given : stream;
    if (given >= 0 || ::fcntl(stream, F_GETFD) == 0)
      ::posix_spawn_file_actions_adddup2(&actions, source, stream);
  }
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  ::posix_spawnattr_setflags(&attributes, spawn_flags);
  std::fflush(stdout);  // The program may write there, too.
  pid_t child = 0;
  const int failure = ::posix_spawnp(&child, arguments[0], &actions, &attributes, arguments.data(),
                                     own_environment());
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&actions);
  if (failure != 0)
    return Error(errc::not_found,
                 "this needs the program " + words[0] + ": " + std::strerror(failure));
  return child;
}

int exit_code_when_ended(pid_t child) {
  int status = 0;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) continue;
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

std::string contents_of(const OwnedDescriptor& file) {
  std::string text(static_cast<std::size_t>(std::max<off_t>(::lseek(file.get(), 0, SEEK_END), 0)),
                   '\0');
  text.resize(static_cast<std::size_t>(
      std::max<ssize_t>(::pread(file.get(), text.data(), text.size(), 0), 0)));
  return text;
}

}  // namespace

Result<int> run_program(std::vector<std::string> words, const Feeder& feed) {
  auto [ours, theirs] = make_socket_pair();
  if (!ours.is_open()) return Error(errc::internal, std::strerror(errno));
  auto child = spawn(std::move(words), feed ? theirs.get() : -1);
  theirs = OwnedDescriptor();
  if (!child) return child.error();
  if (feed) feed(ours.get());
  ours = OwnedDescriptor();
  return exit_code_when_ended(*child);
}

Result<ProgramOutput> ask_program(std::vector<std::string> words, std::string_view input) {
  const OwnedDescriptor in = make_anonymous_file(), out = make_anonymous_file(),
                        errors = make_anonymous_file();
  if (!out.is_open() || !errors.is_open() ||
      ::pwrite(in.get(), input.data(), input.size(), 0) != std::ssize(input))
    return Error(errc::internal, std::strerror(errno));
  auto child = spawn(std::move(words), in.get(), out.get(), errors.get());
  if (!child) return child.error();
  const int code = exit_code_when_ended(*child);
  return ProgramOutput{code, contents_of(out), contents_of(errors)};
}

Result<OwnedDescriptor> connect_to_program(std::vector<std::string> words) {
  static std::vector<pid_t> children;
  std::erase_if(children, [](pid_t child) { return ::waitpid(child, nullptr, WNOHANG) != 0; });
  auto ends = make_loopback_pair();
  if (!ends) return ends.error();
  auto child = spawn(std::move(words), ends->other.get(), ends->other.get());
  if (!child) return child.error();
  children.push_back(*child);
  return std::move(ends->for_curl);
}

void open_in_browser(const std::string& url) {
  if (somebody_watches() && url.starts_with("http") && url_opener() != nullptr)
    spawn({url_opener(), url}, -1);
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
