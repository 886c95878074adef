#include "cli/local/network_probe.hpp"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <linux/sockios.h>
#include <netdb.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <thread>
#include <utility>

#include "bus/beacon_codec.hpp"

namespace dockherd::cli {

namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

/// Needs a limit, because anybody may send beacons.
constexpr std::size_t most_beacons = 4096;

/// Owns a file descriptor and closes it.
class Descriptor {
 public:
  explicit Descriptor(int number) : number_(number) {}
  ~Descriptor() {
    if (number_ >= 0) ::close(number_);
  }
  Descriptor(Descriptor&& other) noexcept : number_(std::exchange(other.number_, -1)) {}
  Descriptor& operator=(Descriptor&&) = delete;

  int number() const { return number_; }

 private:
  int number_;
};

std::string dotted_address(const in_addr& address) {
  char text[INET_ADDRSTRLEN] = "";
  ::inet_ntop(AF_INET, &address, text, sizeof text);
  return text;
}

int left_until(steady_clock::time_point end) {
  const auto left = std::chrono::ceil<milliseconds>(end - steady_clock::now());
  return static_cast<int>(std::max(left, milliseconds(0)).count());
}

/// A connection that is being made; its descriptor is -1 when the name is not known.
Descriptor begin_connecting(const HostPort& address) {
  addrinfo wanted{};
  wanted.ai_family = AF_INET;
  wanted.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  const std::string port = std::to_string(address.port);
  if (::getaddrinfo(address.host.c_str(), port.c_str(), &wanted, &found) != 0)
    return Descriptor(-1);
  Descriptor connection(::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  // This does not wait; poll() tells when and how it ends.
  static_cast<void>(::connect(connection.number(), found->ai_addr, found->ai_addrlen));
  ::freeaddrinfo(found);
  return connection;
}

std::vector<Descriptor> begin_connecting(const std::vector<HostPort>& addresses) {
  std::vector<Descriptor> connections;
  connections.reserve(addresses.size());
  for (const auto& address : addresses) connections.push_back(begin_connecting(address));
  return connections;
}

/// Returns 0 when connected, else the error.
int wait_until_connected(const Descriptor& connection, steady_clock::time_point end) {
  pollfd waited{connection.number(), POLLOUT, 0};
  int error = ETIMEDOUT;
  if (::poll(&waited, 1, left_until(end)) > 0) {
    socklen_t size = sizeof error;
    ::getsockopt(waited.fd, SOL_SOCKET, SO_ERROR, &error, &size);
  }
  return error;
}

/// A ZMTP 3.0 greeting (RFC 23), after which a ZeroMQ socket goes on reading, and then zeros: more
/// than fits into a packet of Ethernet. The peer then ends the connection.
std::string large_greeting() {
  std::string bytes(4096, '\0');
  bytes[0] = '\xff';
  bytes[9] = '\x7f';
  bytes[10] = 3;
  bytes.replace(12, 4, "NULL");
  return bytes;
}

/// Whether the other side's kernel has confirmed all bytes, or the connection has failed.
bool has_all(const Descriptor& connection) {
  int error = 0;
  socklen_t size = sizeof error;
  ::getsockopt(connection.number(), SOL_SOCKET, SO_ERROR, &error, &size);
  int unconfirmed = 0;
  return error != 0 || ::ioctl(connection.number(), SIOCOUTQ, &unconfirmed) != 0 ||
         unconfirmed == 0;
}

}  // namespace

std::set<std::string> own_addresses() {
  std::set<std::string> found;
  ifaddrs* all = nullptr;
  if (::getifaddrs(&all) != 0) return found;
  for (const ifaddrs* each = all; each != nullptr; each = each->ifa_next) {
    if (each->ifa_addr == nullptr || each->ifa_addr->sa_family != AF_INET) continue;
    found.insert(dotted_address(reinterpret_cast<const sockaddr_in*>(each->ifa_addr)->sin_addr));
  }
  ::freeifaddrs(all);
  return found;
}

std::map<std::string, std::string> unreachable_ports(const std::vector<HostPort>& addresses,
                                                     milliseconds limit) {
  const auto end = steady_clock::now() + limit;
  const auto connections = begin_connecting(addresses);
  std::map<std::string, std::string> unreachable;
  for (std::size_t i = 0; i < addresses.size(); ++i) {
    if (connections[i].number() < 0) {
      unreachable.emplace(addresses[i].text(), "no such host is known");
    } else if (const int error = wait_until_connected(connections[i], end); error != 0) {
      unreachable.emplace(addresses[i].text(), std::strerror(error));
    }
  }
  return unreachable;
}

std::set<std::string> beyond_large_packets(const std::vector<HostPort>& addresses,
                                           milliseconds limit) {
  const auto end = steady_clock::now() + limit;
  const auto connections = begin_connecting(addresses);
  const std::string greeting = large_greeting();
  std::vector<std::size_t> waiting;
  for (std::size_t i = 0; i < addresses.size(); ++i) {
    if (wait_until_connected(connections[i], end) != 0) continue;
    const auto sent =
        ::send(connections[i].number(), greeting.data(), greeting.size(), MSG_NOSIGNAL);
    if (sent > 0) waiting.push_back(i);
  }
  // poll() does not report confirmed bytes.
  for (;;) {
    std::erase_if(waiting, [&connections](std::size_t i) { return has_all(connections[i]); });
    if (waiting.empty() || steady_clock::now() >= end) break;
    std::this_thread::sleep_for(milliseconds(10));
  }
  std::set<std::string> found;
  for (const std::size_t i : waiting) found.insert(addresses[i].text());
  return found;
}

std::optional<std::map<std::string, std::string>> heard_beacons(
    const std::set<std::string>& awaited, std::uint16_t port, milliseconds listening,
    milliseconds limit) {
  const auto begin = steady_clock::now();
  const Descriptor listener(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  const int yes = 1;
  // The agent of this machine has the port already, and shares it.
  ::setsockopt(listener.number(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  sockaddr_in everywhere{};
  everywhere.sin_family = AF_INET;
  everywhere.sin_port = htons(port);
  const auto* const generic = reinterpret_cast<const sockaddr*>(&everywhere);
  if (::bind(listener.number(), generic, sizeof everywhere) != 0) return std::nullopt;
  std::map<std::string, std::string> heard;
  std::set<std::string> missing = awaited;
  for (;;) {
    pollfd waited{listener.number(), POLLIN, 0};
    const auto end = begin + (missing.empty() ? listening : limit);
    if (::poll(&waited, 1, left_until(end)) <= 0) break;
    char bytes[256];
    sockaddr_in sender{};
    socklen_t size = sizeof sender;
    const ssize_t received = ::recvfrom(listener.number(), bytes, sizeof bytes, 0,
                                        reinterpret_cast<sockaddr*>(&sender), &size);
    if (received <= 0) continue;
    std::string datagram(bytes, static_cast<std::size_t>(received));
    if (bus::decode_beacon(datagram).kind == bus::BeaconKind::foreign) continue;
    const std::string address = dotted_address(sender.sin_addr);
    missing.erase(address);
    if (heard.size() < most_beacons) heard.emplace(std::move(datagram), address);
  }
  return heard;
}

}  // namespace dockherd::cli
