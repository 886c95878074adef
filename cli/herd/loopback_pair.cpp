#include "cli/herd/loopback_pair.hpp"

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <cstring>

#include "cli/herd/platform.hpp"

namespace dockherd::cli {

namespace {

constexpr int loopback_limit_ms = 5'000;

sockaddr* as_generic(sockaddr_in& address) {
  return static_cast<sockaddr*>(static_cast<void*>(&address));
}

Error loopback_error(std::string_view reason) {
  return {errc::internal, "cannot connect by 127.0.0.1: " + std::string(reason)};
}

}  // namespace

Result<LoopbackPair> make_loopback_pair() {
  const OwnedDescriptor listener = make_tcp_socket();
  OwnedDescriptor caller = make_tcp_socket();
  ::fcntl(caller.get(), F_SETFL, O_NONBLOCK);
  sockaddr_in listening{}, calling{}, accepted{};
  listening.sin_family = AF_INET;
  listening.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof listening;
  if (::bind(listener.get(), as_generic(listening), size) != 0 ||
      ::listen(listener.get(), 1) != 0 ||
      ::getsockname(listener.get(), as_generic(listening), &size) != 0 ||
      (::connect(caller.get(), as_generic(listening), size) != 0 && errno != EINPROGRESS) ||
      ::getsockname(caller.get(), as_generic(calling), &size) != 0)
    return loopback_error(std::strerror(errno));

  pollfd waiting{listener.get(), POLLIN, 0};
  if (::poll(&waiting, 1, loopback_limit_ms) != 1) return loopback_error("a firewall drops it");
  OwnedDescriptor called = accept_client(listener.get());
  if (!called.is_open() || ::getpeername(called.get(), as_generic(accepted), &size) != 0)
    return loopback_error(std::strerror(errno));
  // Any user of this machine can call the listener, and must not get the connection.
  if (accepted.sin_port != calling.sin_port || accepted.sin_addr.s_addr != calling.sin_addr.s_addr)
    return loopback_error("another program has connected first");

  ::fcntl(caller.get(), F_SETFL, 0);
  const int on = 1;
  for (const int end : {caller.get(), called.get()})
    ::setsockopt(end, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  return LoopbackPair{std::move(caller), std::move(called)};
}

}  // namespace dockherd::cli
