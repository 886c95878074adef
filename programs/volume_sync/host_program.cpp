#include "programs/volume_sync/host_program.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <array>
#include <csignal>

#include "programs/volume_sync/files.hpp"

namespace dockherd::volume_sync {

namespace {

constexpr std::size_t longest_output = 32u << 20, longest_complaint = 2'000;
constexpr int not_found = 127;
constexpr const char* search_path = "/usr/local/bin:/usr/bin:/bin";

std::vector<char*> pointers_to(std::vector<std::string>& texts) {
  std::vector<char*> pointers;
  pointers.reserve(texts.size() + 1);
  for (std::string& text : texts) pointers.push_back(text.data());
  pointers.push_back(nullptr);
  return pointers;
}

struct Pipe {
  Pipe() {
    std::array<int, 2> ends{};
    checked(::pipe2(ends.data(), O_CLOEXEC), "pipe");
    reading = OwnedDescriptor(ends[0]);
    writing = OwnedDescriptor(ends[1]);
  }

  /// Keeps the last `most` bytes.
  void read_some(std::size_t most) {
    std::array<char, 16u << 10> piece;
    const ssize_t size = ::read(reading.get(), piece.data(), piece.size());
    if (size <= 0) {
      reading = OwnedDescriptor();
      return;
    }
    text.append(piece.data(), static_cast<std::size_t>(size));
    if (text.size() > most) text.erase(0, text.size() - most / 2);
  }

  OwnedDescriptor reading, writing;
  std::string text;
};

}  // namespace

void link_to_host(const std::string& host_root) {
  for (const std::string path :
       {"/bin", "/lib", "/lib64", "/sbin", "/usr", "/root", "/etc/alternatives", "/etc/group",
        "/etc/ld.so.cache", "/etc/passwd", "/etc/pki", "/etc/ssh", "/etc/ssl"}) {
    if (::symlink((host_root + path).c_str(), path.c_str()) < 0 && errno != EEXIST)
      checked(-1, path);
  }
  enter_folder(AT_FDCWD, "/tmp");
}

ProgramOutcome run_program(std::vector<std::string> words, std::vector<std::string> environment) {
  ::setenv("PATH", search_path, 1);
  environment.insert(environment.end(), {std::string("PATH=") + search_path, "HOME=/root"});
  Pipe output, complaint;
  const std::vector<char*> arguments = pointers_to(words), variables = pointers_to(environment);
  const pid_t child = checked(::fork(), "fork");
  if (child == 0) {
    ::dup2(::open("/dev/null", O_RDONLY), STDIN_FILENO);
    ::dup2(output.writing.get(), STDOUT_FILENO);
    ::dup2(complaint.writing.get(), STDERR_FILENO);
    ::execvpe(arguments.front(), arguments.data(), variables.data());
    ::_exit(not_found);
  }
  output.writing = OwnedDescriptor();
  complaint.writing = OwnedDescriptor();
  for (int input = STDIN_FILENO; output.reading.is_open() || complaint.reading.is_open();) {
    std::array<pollfd, 3> watched{{{output.reading.get(), POLLIN, 0},
                                   {complaint.reading.get(), POLLIN, 0},
                                   {input, POLLIN, 0}}};
    checked(::poll(watched.data(), watched.size(), -1), "poll");
    if (watched[0].revents != 0) output.read_some(longest_output);
    if (watched[1].revents != 0) complaint.read_some(longest_complaint);
    if (watched[2].revents != 0 && std::exchange(input, -1) >= 0) ::kill(child, SIGINT);
  }
  int status = 0;
  checked(::waitpid(child, &status, 0), "waitpid");
  const int code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  return {code, code == 0 ? std::move(output.text) : std::move(complaint.text)};
}

}  // namespace dockherd::volume_sync
