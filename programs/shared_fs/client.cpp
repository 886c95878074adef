#include "programs/shared_fs/client.hpp"

#include <poll.h>
#include <resolv.h>
#include <cstring>
#include <optional>

#include "base/owned_descriptor.hpp"

namespace dockherd::shared_fs {

namespace {

constexpr int seconds_to_connect = 3, milliseconds_between_tries = 200;

std::optional<Reply> exchange(int socket, CallHead head, std::string_view path,
                              std::string_view data, const Patience& waits) {
  head.path_bytes = std::ssize(path);
  head.data_bytes = std::ssize(data);
  ReplyHead answer{};
  if (!send_all(socket, bytes_of(head).append(path).append(data), waits) ||
      !receive_all(socket, &answer, sizeof answer, waits))
    return std::nullopt;
  if (answer.data_bytes < 0 || answer.data_bytes > most_reply_bytes || answer.result < -EHWPOISON)
    return std::nullopt;
  Reply reply{answer.result, std::string(static_cast<std::size_t>(answer.data_bytes), ' ')};
  if (!receive_all(socket, reply.data.data(), reply.data.size(), waits)) return std::nullopt;
  return reply;
}

OwnedDescriptor connect_to(std::uint32_t address, const std::string& secret) {
  OwnedDescriptor socket(::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0));
  const sockaddr_in server{AF_INET, htons(port), {address}, {}};
  tune(socket.get());
  int seconds = 0;
  const bool is_begun =
      ::connect(socket.get(), reinterpret_cast<const sockaddr*>(&server), sizeof server) == 0 ||
      errno == EINPROGRESS;
  if (is_begun && exchange(socket.get(), CallHead(), "", secret,
                           [&seconds] { return ++seconds < seconds_to_connect; }))
    return socket;
  return OwnedDescriptor();
}

}  // namespace

/// Not by getaddrinfo(), which loads libraries.
void Client::look_up() {
  unsigned char answer[NS_PACKETSZ];
  const int size = ::res_query(server_.c_str(), ns_c_in, ns_t_a, answer, sizeof answer);
  ns_msg message;
  ns_rr record;
  std::uint32_t address = 0;
  if (size <= 0 || size > NS_PACKETSZ || ::ns_initparse(answer, size, &message) < 0 ||
      ::ns_parserr(&message, ns_s_an, 0, &record) < 0 || record.rdlength != sizeof address)
    return;
  std::memcpy(&address, record.rdata, sizeof address);
  address_ = address;
}

Reply Client::call(CallHead head, std::string_view path, std::string_view data,
                   const Patience& waits) {
  thread_local OwnedDescriptor socket;
  do {
    pollfd closed{socket.get(), POLLIN, 0};
    if (address_ == 0) look_up();
    if (!socket.is_open() || ::poll(&closed, 1, 0) != 0) socket = connect_to(address_, secret_);
    if (socket.is_open()) {
      if (auto reply = exchange(socket.get(), head, path, data, waits)) return *std::move(reply);
      socket = OwnedDescriptor();
      if (head.call > Call::sync) break;
    }
    ::poll(nullptr, 0, milliseconds_between_tries);
    look_up();
  } while (waits());
  return {-EIO, ""};
}

}  // namespace dockherd::shared_fs
