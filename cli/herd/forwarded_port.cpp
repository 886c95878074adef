#include "cli/herd/forwarded_port.hpp"

#include <poll.h>

#include "cli/herd/interrupt.hpp"
#include "cli/output/command.hpp"
#include "cli/output/complaint.hpp"
#include "docker_client/docker_requests.hpp"

namespace dockherd::cli {

LocalRelay::Opener container_port_opener(const HerdTarget& target, const std::string& container,
                                         std::uint16_t port) {
  HerdRequest request;
  request.target = "/herd/port?container=" + docker_client::url_encode(container) +
                   "&port=" + std::to_string(port);
  return
      [&target, request](HijackedConnection& connection, const HerdAddress& host) -> Result<void> {
        auto opened = connection.open(target, host, request);
        // An old agent answers as a daemon does to an unknown path.
        if (!opened && opened.error().code == errc::not_sent && opened.error().docker_status == 0)
          return Error(errc::not_sent, host.text() + " needs an upgrade to forward ports");
        return opened;
      };
}

Result<void> try_opener(const HerdClient& herd, const LocalRelay::Opener& opener) {
  HijackedConnection connection;
  return opener(connection, herd.address());
}

int forward_port(const HerdClient& herd, std::uint16_t local_port,
                 LocalRelay::OpenerFactory make_opener,
                 const std::function<void(const std::string& port)>& on_listening) {
  constexpr int interrupt_poll_ms = 200;
  auto listener = listen_on_loopback(local_port);
  if (!listener) return complain(listener.error().message, exit_code::failed);
  const InterruptWatch watch;
  const LocalRelay relay(herd, *std::move(listener), {}, std::move(make_opener));
  on_listening(std::to_string(local_port));
  std::fflush(stdout);
  while (!interrupted()) ::poll(nullptr, 0, interrupt_poll_ms);
  return exit_code::done;
}

}  // namespace dockherd::cli
