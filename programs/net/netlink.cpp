#include "programs/net/netlink.hpp"

#include <arpa/inet.h>
#include <linux/rtnetlink.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

namespace dockherd::net {

namespace {

constexpr std::size_t largest_answer = 32u << 10;
/// The kernel marks a dump as interrupted when its table changes meanwhile, as with each start of a
/// container.
constexpr int most_dumps = 50;

void walk(const void* begin, std::size_t size, const std::function<void(const nlattr&)>& take) {
  const char* end = static_cast<const char*>(begin) + size;
  const auto* attribute = static_cast<const nlattr*>(begin);
  const auto left = [&] {
    return static_cast<int>(end - static_cast<const char*>(static_cast<const void*>(attribute)));
  };
  for (; mnl_attr_ok(attribute, left()); attribute = mnl_attr_next(attribute)) take(*attribute);
}

int collect(const nlmsghdr* answer, void* into) {
  auto& answers = *static_cast<std::vector<char>*>(into);
  const char* bytes = static_cast<const char*>(static_cast<const void*>(answer));
  answers.insert(answers.end(), bytes, bytes + answer->nlmsg_len);
  answers.resize(MNL_ALIGN(answers.size()));
  return MNL_CB_OK;
}

}  // namespace

void NetlinkMessage::put(std::uint16_t type, const IpAddress& address) {
  if (address.is_v4()) {
    const auto bytes = address.to_v4().to_bytes();
    mnl_attr_put(header_, type, bytes.size(), bytes.data());
  } else {
    const auto bytes = address.to_v6().to_bytes();
    mnl_attr_put(header_, type, bytes.size(), bytes.data());
  }
}

void NetlinkMessage::put_port(std::uint16_t type, std::uint16_t port) {
  mnl_attr_put_u16(header_, type, htons(port));
}

Result<Netlink> Netlink::open(int family) {
  Netlink netlink(family);
  if (const int error = netlink.reopen()) {
    return Error(errc::internal, std::string("netlink: ") + std::strerror(error));
  }
  return netlink;
}

int Netlink::reopen() {
  socket_.reset(mnl_socket_open2(family_, SOCK_CLOEXEC));
  if (socket_ != nullptr && mnl_socket_bind(socket_.get(), 0, MNL_SOCKET_AUTOPID) == 0) return 0;
  const int error = errno;
  socket_.reset();
  return error;
}

int Netlink::exchange(nlmsghdr& request, std::vector<char>& answers) {
  if (const int error = socket_ == nullptr ? reopen() : 0) return error;
  request.nlmsg_seq = ++sequence_;
  if (mnl_socket_sendto(socket_.get(), &request, request.nlmsg_len) < 0) return errno;
  alignas(nlmsghdr) std::array<char, largest_answer> answer;
  const unsigned int own = mnl_socket_get_portid(socket_.get());
  for (;;) {
    const ssize_t size = mnl_socket_recvfrom(socket_.get(), answer.data(), answer.size());
    if (size < 0) return errno;
    const int more = mnl_cb_run(answer.data(), static_cast<std::size_t>(size), sequence_, own,
                                collect, &answers);
    if (more < 0) return errno;
    if (more == MNL_CB_STOP) return 0;
  }
}

int Netlink::ask(NetlinkMessage& message, const Take& take) {
  nlmsghdr& header = message.header();
  if ((header.nlmsg_flags & NLM_F_DUMP) != NLM_F_DUMP) header.nlmsg_flags |= NLM_F_ACK;
  std::vector<char> answers;
  int error = EINTR;
  for (int tries = 0; error == EINTR && tries < most_dumps; ++tries) {
    answers.clear();
    error = exchange(header, answers);
    // The rest of the answer may still be in the socket, and would be taken for the next one.
    if (error != 0) socket_.reset();
  }
  for (std::size_t at = 0; error == 0 && take && at < answers.size();) {
    const auto& answer = *static_cast<const nlmsghdr*>(static_cast<const void*>(&answers[at]));
    take(answer);
    at += MNL_ALIGN(answer.nlmsg_len);
  }
  return error;
}

void for_each_attribute(const nlmsghdr& message, std::size_t body,
                        const std::function<void(const nlattr&)>& take) {
  const std::size_t skipped = MNL_ALIGN(body);
  const std::size_t size = mnl_nlmsg_get_payload_len(&message);
  if (size < skipped) return;
  walk(mnl_nlmsg_get_payload_offset(&message, body), size - skipped, take);
}

void for_each_attribute(const nlattr& nest, const std::function<void(const nlattr&)>& take) {
  walk(mnl_attr_get_payload(&nest), mnl_attr_get_payload_len(&nest), take);
}

IpAddress address_in(const nlattr& attribute) {
  const std::size_t size = mnl_attr_get_payload_len(&attribute);
  const auto* bytes = static_cast<const std::uint8_t*>(mnl_attr_get_payload(&attribute));
  boost::asio::ip::address_v4::bytes_type four{};
  boost::asio::ip::address_v6::bytes_type six{};
  if (size == four.size()) {
    std::copy_n(bytes, size, four.begin());
    return boost::asio::ip::address_v4(four);
  }
  if (size == six.size()) std::copy_n(bytes, size, six.begin());
  return boost::asio::ip::address_v6(six);
}

}  // namespace dockherd::net
