#include "programs/shared_fs/client.hpp"

#include <poll.h>
#include <resolv.h>
#include <sys/random.h>
#include <cstring>
#include <optional>

#include "base/owned_descriptor.hpp"

namespace dockherd::shared_fs {

namespace {

constexpr int seconds_to_connect = 3, milliseconds_between_tries = 200;
constexpr std::size_t most_idle_connections = 16;

std::optional<Reply> exchange(int socket, CallHead head, std::string_view path,
                              std::string_view data, const Patience& waits) {
  head.path_bytes = std::ssize(path);
  head.data_bytes = std::ssize(data);
  ReplyHead answer{};
  if (!send_all(socket, bytes_of(head).append(path), waits, !data.empty()) ||
      !send_all(socket, data, waits) || !receive_all(socket, &answer, sizeof answer, waits))
    return std::nullopt;
  if (answer.data_bytes < 0 || answer.data_bytes > most_reply_bytes || answer.result < -EHWPOISON)
    return std::nullopt;
  Reply reply{answer.result, std::string(static_cast<std::size_t>(answer.data_bytes), ' ')};
  if (!receive_all(socket, reply.data.data(), reply.data.size(), waits)) return std::nullopt;
  return reply;
}

}  // namespace

Client::Client(std::string server, std::string secret)
    : server_(std::move(server)), secret_(std::move(secret)) {
  while (id_ == 0) checked(static_cast<int>(::getrandom(&id_, sizeof id_, 0)), "getrandom");
}

OwnedDescriptor Client::connect() {
  OwnedDescriptor socket(::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0));
  const sockaddr_in server{AF_INET, htons(port), {address_}, {}};
  tune(socket.get());
  int seconds = 0;
  const bool is_begun =
      ::connect(socket.get(), reinterpret_cast<const sockaddr*>(&server), sizeof server) == 0 ||
      errno == EINPROGRESS;
  if (is_begun && exchange(socket.get(), {Call::hello, {id_}, 0, 0, 0, 0}, "", secret_,
                           [&seconds] { return ++seconds < seconds_to_connect; }))
    return socket;
  return OwnedDescriptor();
}

OwnedDescriptor Client::connect_for_notices(bool& is_known) {
  OwnedDescriptor socket = connect();
  if (!socket.is_open()) return socket;
  int seconds = 0;
  const auto reply = exchange(socket.get(), {Call::watch, {}, 0, 0, 0, 0}, "", "",
                              [&seconds] { return ++seconds < seconds_to_connect; });
  is_known = !reply || reply->result == 0;
  return reply && is_known ? std::move(socket) : OwnedDescriptor();
}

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

Client::Connection Client::take_idle() {
  const std::scoped_lock lock(idle_mutex_);
  if (idle_.empty()) return {OwnedDescriptor()};
  Connection last = std::move(idle_.back());
  idle_.pop_back();
  return last;
}

void Client::put_back(Connection connection) {
  const std::scoped_lock lock(idle_mutex_);
  if (idle_.size() < most_idle_connections) idle_.push_back(std::move(connection));
}

Reply Client::call(CallHead head, std::string_view path, std::string_view data,
                   const Patience& waits) {
  Connection connection = take_idle();
  auto& [socket, connected_to] = connection;
  do {
    pollfd closed{socket.get(), POLLIN, 0};
    if (address_ == 0) look_up();
    if (!socket.is_open() || connected_to != address_ || ::poll(&closed, 1, 0) != 0) {
      connected_to = address_;
      socket = connect();
    }
    if (socket.is_open()) {
      // The files may have got another home, while this one is silent.
      const Patience stays = [this, &waits, asked = connection.address] {
        look_up();
        return address_ == asked && waits();
      };
      if (auto reply = exchange(socket.get(), head, path, data, stays)) {
        put_back(std::move(connection));
        return *std::move(reply);
      }
      socket = OwnedDescriptor();
      if (!only_reads(head.call)) break;
    }
    ::poll(nullptr, 0, milliseconds_between_tries);
    look_up();
  } while (waits());
  return {-EIO, ""};
}

}  // namespace dockherd::shared_fs
