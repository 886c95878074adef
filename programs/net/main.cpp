// dockherd-net: connects this host's Docker networks with those of other hosts, as the agent asks.
// It needs CAP_NET_ADMIN, so that the agent does not.
#include <fcntl.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>

#include "base/version.hpp"
#include "programs/net/net_server.hpp"

namespace {

using dockherd::OwnedDescriptor;
using dockherd::Result;

constexpr int first_passed_descriptor = 3;  // systemd's sd_listen_fds(3).
constexpr std::string_view usage =
    "Usage: dockherd-net --socket PATH\n"
    "\n"
    "Connects this host's Docker networks with those of the herd's other hosts, as the\n"
    "agent beside it asks on that socket. Needs CAP_NET_ADMIN.\n"
    "Started by systemd's dockherd-net.socket it gets the socket from there.\n"
    "With a folder in STATE_DIRECTORY, and started before Docker, it holds containers'\n"
    "look-ups after a boot until the agent answers them.\n";

bool is_given_by_systemd() {
  const char* process = std::getenv("LISTEN_PID");
  const char* count = std::getenv("LISTEN_FDS");
  return process != nullptr && count != nullptr && process == std::to_string(getpid()) &&
         std::string_view(count) == "1";
}

int fail(const std::string& why) {
  std::fputs(("dockherd-net: " + why + "\n").c_str(), stderr);
  return EXIT_FAILURE;
}

/// As the first process of a container it is not ended by a signal that it does not handle.
void end_at_once(int /*signal*/) {
  _exit(EXIT_SUCCESS);
}

}  // namespace

int main(int count, char** arguments) {
  std::signal(SIGTERM, end_at_once);
  std::signal(SIGINT, end_at_once);
  const std::string_view option = count > 1 ? arguments[1] : "";
  if (option == "--version" || option == "--help") {
    std::fputs(option == "--help" ? std::string(usage).c_str()
                                  : ("dockherd-net " + dockherd::version() + "\n").c_str(),
               stdout);
    return EXIT_SUCCESS;
  }
  const bool has_path = count == 3 && option == "--socket";
  if (!has_path && !(count == 1 && is_given_by_systemd())) {
    std::fputs(std::string(usage).c_str(), stderr);
    return 2;
  }
  if (!has_path) fcntl(first_passed_descriptor, F_SETFD, FD_CLOEXEC);
  auto listener = has_path ? dockherd::net::listen_at(arguments[2])
                           : Result<OwnedDescriptor>(OwnedDescriptor(first_passed_descriptor));
  if (!listener) return fail(listener.error().message);
  auto links = dockherd::net::Links::open();
  if (!links) return fail(links.error().message);
  const char* state = std::getenv("STATE_DIRECTORY");
  dockherd::net::NetServer server(std::move(*links), std::move(*listener),
                                  state == nullptr ? "" : state);
  return fail(server.run().message);
}
