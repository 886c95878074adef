// Messages to the Linux kernel about its network (rtnetlink), by libmnl.
#pragma once

#include <libmnl/libmnl.h>
#include <linux/netlink.h>

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "programs/net/requests.hpp"

namespace dockherd::net {

/// One request, small enough for its buffer by construction. Attributes go in after the body.
class NetlinkMessage {
 public:
  NetlinkMessage(std::uint16_t type, std::uint16_t flags)
      : header_(mnl_nlmsg_put_header(buffer_.data())) {
    header_->nlmsg_type = type;
    header_->nlmsg_flags = static_cast<std::uint16_t>(NLM_F_REQUEST | flags);
  }
  NetlinkMessage(const NetlinkMessage&) = delete;
  NetlinkMessage& operator=(const NetlinkMessage&) = delete;

  /// The fixed part, all zeros.
  template <typename Body>
  Body& body() {
    return *static_cast<Body*>(mnl_nlmsg_put_extra_header(header_, sizeof(Body)));
  }
  void put(std::uint16_t type, std::uint32_t number) { mnl_attr_put_u32(header_, type, number); }
  void put(std::uint16_t type, std::string_view text) {
    mnl_attr_put_strz(header_, type, std::string(text).c_str());
  }
  void put(std::uint16_t type, const IpAddress& address);
  void put_port(std::uint16_t type, std::uint16_t port);
  void put_bytes(std::uint16_t type, std::string_view bytes) {
    mnl_attr_put(header_, type, bytes.size(), bytes.data());
  }
  nlattr* begin_nest(std::uint16_t type) { return mnl_attr_nest_start(header_, type); }
  void end_nest(nlattr* nest) { mnl_attr_nest_end(header_, nest); }

  nlmsghdr& header() { return *header_; }

 private:
  alignas(nlmsghdr) std::array<char, 1024> buffer_{};
  nlmsghdr* header_;
};

class Netlink {
 public:
  /// `family`: what the messages are about, NETLINK_ROUTE or another.
  static Result<Netlink> open(int family = NETLINK_ROUTE);

  using Take = std::function<void(const nlmsghdr& answer)>;
  /// Waits until the kernel has done it. Returns 0 or an errno. `take` gets each answer, and none
  /// when it fails. A dump that the kernel reports as inconsistent is repeated.
  int ask(NetlinkMessage& message, const Take& take = nullptr);

 private:
  explicit Netlink(int family) : family_(family), socket_(nullptr, mnl_socket_close) {}
  int reopen();
  int exchange(nlmsghdr& request, std::vector<char>& answers);

  int family_;

  std::unique_ptr<mnl_socket, int (*)(mnl_socket*)> socket_;
  std::uint32_t sequence_ = 0;
};

/// Calls `take` with each attribute of a message after its fixed part of `body` bytes.
void for_each_attribute(const nlmsghdr& message, std::size_t body,
                        const std::function<void(const nlattr&)>& take);
/// The same for the attributes within one.
void for_each_attribute(const nlattr& nest, const std::function<void(const nlattr&)>& take);

/// The IP address in an attribute; unspecified when its length fits neither version.
IpAddress address_in(const nlattr& attribute);

}  // namespace dockherd::net
