#include "agent/network/link_socket.hpp"

#include <sys/socket.h>
#include <sys/un.h>

#include <algorithm>
#include <array>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <cerrno>
#include <cstring>

#include "base/with_deadline.hpp"

namespace dockherd::agent {

namespace {

/// WireGuard in user space takes a moment to start.
constexpr std::chrono::seconds longest_request_time{10};

Error socket_unavailable(const std::string& path, const std::string& why) {
  return {errc::not_sent, "dockherd-net does not answer at " + path + ": " + why};
}

}  // namespace

Result<void> LinkSocket::connect() {
  if (socket_.is_open()) return {};
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path_.size() >= sizeof address.sun_path)
    return socket_unavailable(path_, "the path is too long");
  std::copy(path_.begin(), path_.end(), address.sun_path);
  boost::system::error_code failure;
  const boost::asio::generic::seq_packet_protocol protocol(AF_UNIX, 0);
  socket_.open(protocol, failure);
  // Connecting to a Unix socket does not wait, unless its queue is full.
  if (!failure) socket_.non_blocking(true, failure);
  if (!failure) {
    const boost::asio::generic::basic_endpoint<boost::asio::generic::seq_packet_protocol> endpoint(
        &address, sizeof address);
    socket_.connect(endpoint, failure);
  }
  if (!failure) return {};
  boost::system::error_code ignored;
  socket_.close(ignored);
  return socket_unavailable(path_, failure.message());
}

asio::awaitable<Result<LinkAnswer>> LinkSocket::ask(net::NetRequest request) {
  const TimePoint deadline = clock_.now() + longest_request_time;
  const auto turn = co_await turn_.acquire(deadline);
  if (!turn) co_return Error(errc::busy, "dockherd-net is busy");
  std::string text = net::encode_request(request);
  auto answer = co_await with_deadline(clock_, exchange(std::move(text)), deadline);
  if (answer && (*answer || answer->error().code == errc::declined)) co_return *std::move(answer);
  // A late answer must not be taken for that to the next request.
  boost::system::error_code ignored;
  socket_.close(ignored);
  if (answer) co_return answer->error();
  co_return socket_unavailable(path_, "no answer in time");
}

asio::awaitable<Result<LinkAnswer>> LinkSocket::exchange(std::string request) {
  const bool was_open = socket_.is_open();
  if (const auto connected = connect(); !connected) co_return connected.error();
  ssize_t sent = ::send(socket_.native_handle(), request.data(), request.size(), MSG_NOSIGNAL);
  if (sent < 0 && was_open) {  // The program has restarted since.
    boost::system::error_code ignored;
    socket_.close(ignored);
    if (const auto connected = connect(); !connected) co_return connected.error();
    sent = ::send(socket_.native_handle(), request.data(), request.size(), MSG_NOSIGNAL);
  }
  if (sent < 0) co_return socket_unavailable(path_, std::strerror(errno));
  boost::system::error_code failure;
  co_await socket_.async_wait(asio::socket_base::wait_read,
                              asio::redirect_error(asio::use_awaitable, failure));
  if (failure) co_return socket_unavailable(path_, failure.message());
  co_return receive();
}

Result<LinkAnswer> LinkSocket::receive() {
  std::string text(net::longest_request, '\0');
  iovec part{text.data(), text.size()};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(int))> space{};
  msghdr message{};
  message.msg_iov = &part;
  message.msg_iovlen = 1;
  message.msg_control = space.data();
  message.msg_controllen = space.size();
  const ssize_t size = ::recvmsg(socket_.native_handle(), &message, MSG_CMSG_CLOEXEC);
  if (size <= 0)
    return socket_unavailable(path_, size == 0 ? "it has ended" : std::strerror(errno));
  LinkAnswer answer;
  const cmsghdr* control = CMSG_FIRSTHDR(&message);
  if (control != nullptr && control->cmsg_level == SOL_SOCKET && control->cmsg_type == SCM_RIGHTS) {
    std::memcpy(&answer.descriptor, CMSG_DATA(control), sizeof answer.descriptor);
  }
  auto words = net::decode_answer(std::string_view(text).substr(0, static_cast<std::size_t>(size)));
  if (!words) return words.error();
  answer.words = std::move(*words);
  return answer;
}

}  // namespace dockherd::agent
