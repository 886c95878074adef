#include "programs/shared_fs/protocol.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <system_error>

namespace dockherd::shared_fs {

namespace {

bool is_ready(int socket, short event, const Patience& waits) {
  pollfd watched{socket, event, 0};
  while (::poll(&watched, 1, 1'000) <= 0) {
    if (!waits()) return false;
  }
  return true;
}

}  // namespace

bool send_all(int socket, std::string_view bytes, const Patience& waits, bool has_more) {
  while (!bytes.empty()) {
    const ssize_t sent = ::send(socket, bytes.data(), bytes.size(),
                                MSG_NOSIGNAL | MSG_DONTWAIT | (has_more ? MSG_MORE : 0));
    if (sent < 0 && (errno != EAGAIN || !is_ready(socket, POLLOUT, waits))) return false;
    if (sent > 0) bytes.remove_prefix(static_cast<std::size_t>(sent));
  }
  return true;
}

bool receive_all(int socket, void* into, std::size_t size, const Patience& waits) {
  for (std::size_t have = 0; have < size;) {
    const ssize_t got = ::recv(socket, static_cast<char*>(into) + have, size - have, MSG_DONTWAIT);
    if (got == 0 || (got < 0 && (errno != EAGAIN || !is_ready(socket, POLLIN, waits))))
      return false;
    if (got > 0) have += static_cast<std::size_t>(got);
  }
  return true;
}

void tune(int socket) {
  const int yes = 1, seconds = 10;
  ::setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
  ::setsockopt(socket, SOL_SOCKET, SO_KEEPALIVE, &yes, sizeof yes);
  for (const int option : {TCP_KEEPIDLE, TCP_KEEPINTVL})
    ::setsockopt(socket, IPPROTO_TCP, option, &seconds, sizeof seconds);
}

int checked(int result, const std::string& what) {
  if (result < 0) throw std::system_error(errno, std::generic_category(), what);
  return result;
}

}  // namespace dockherd::shared_fs
