// `dockherd dial-stdio`: the far end of an ssh:// address.
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <CLI/CLI.hpp>
#include <array>
#include <cstring>

#include "cli/health/local_host.hpp"
#include "cli/herd/ssh_destination.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

/// Until the agent has ended its side. Input that the agent does not take yet holds up no output.
void pass_both_ways(int socket) {
  std::array<char, 64u << 10> buffer;
  std::string unsent;
  for (bool has_input = true; output_is_written();) {
    pollfd watched[] = {
        {has_input && unsent.empty() ? STDIN_FILENO : -1, POLLIN, 0},
        {socket, static_cast<short>(unsent.empty() ? POLLIN : POLLIN | POLLOUT), 0}};
    if (::poll(watched, 2, -1) < 0) continue;
    if (watched[0].revents != 0) {
      const ssize_t size = ::read(STDIN_FILENO, buffer.data(), buffer.size());
      has_input = size > 0;
      if (has_input) unsent.assign(buffer.data(), static_cast<std::size_t>(size));
      if (!has_input) ::shutdown(socket, SHUT_WR);
    }
    if ((watched[1].revents & POLLOUT) != 0) {
      const ssize_t sent =
          ::send(socket, unsent.data(), unsent.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
      if (sent >= 0 || errno != EAGAIN)
        unsent.erase(0, sent < 0 ? unsent.size() : static_cast<std::size_t>(sent));
    }
    if ((watched[1].revents & ~POLLOUT) == 0) continue;
    const ssize_t size = ::read(socket, buffer.data(), buffer.size());
    if (size <= 0) return;
    print({buffer.data(), static_cast<std::size_t>(size)});
  }
}

class DialCommand final : public Command {
 public:
  void declare(CLI::App& app) override {
    app.add_option("SOCKET", path_, "the agent's socket")->capture_default_str();
  }

  int run() override {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    path_.copy(address.sun_path, sizeof address.sun_path - 1);
    const void* generic = &address;
    const OwnedDescriptor socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
    if (::connect(socket.get(), static_cast<const sockaddr*>(generic), sizeof address) != 0) {
      const std::string advice = errno == EACCES ? "; it is for root and the group docker" : "";
      return complain(path_ + ": " + std::strerror(errno) + advice, exit_code::no_herd);
    }
    print(dial_greeting);
    pass_both_ways(socket.get());
    return exit_code::done;
  }

 private:
  std::string path_ = packages_socket;
};

}  // namespace

std::unique_ptr<Command> make_dial_command() {
  return std::make_unique<DialCommand>();
}

}  // namespace dockherd::cli
