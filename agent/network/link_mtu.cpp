#include "agent/network/link_mtu.hpp"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <cstring>
#include <memory>
#include <string_view>

#include "base/owned_descriptor.hpp"
#include "programs/net/requests.hpp"

namespace dockherd::agent {
namespace {

/// The headers of IP, UDP and VXLAN, and the container's Ethernet header.
constexpr std::int64_t vxlan_in_ipv4 = 20 + 8 + 8 + 14, vxlan_in_ipv6 = vxlan_in_ipv4 + 20;
/// WireGuard's headers over IPv6. Its default MTU of 1420 leaves as much, so a tunnel that an older
/// dockherd-net has opened with that default fits, too.
constexpr std::int64_t wireguard_headers = 80;

}  // namespace

std::int64_t mtu_at(const std::string& address) {
  in_addr wanted{};
  ifaddrs* first = nullptr;
  if (::inet_pton(AF_INET, address.c_str(), &wanted) != 1 || ::getifaddrs(&first) != 0)
    return dockers_mtu;
  const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> all(first, ::freeifaddrs);
  for (const ifaddrs* each = first; each != nullptr; each = each->ifa_next) {
    if (each->ifa_addr == nullptr || each->ifa_addr->sa_family != AF_INET) continue;
    sockaddr_in has{};
    std::memcpy(&has, each->ifa_addr, sizeof has);
    if (has.sin_addr.s_addr != wanted.s_addr) continue;
    ifreq request{};
    std::string_view(each->ifa_name).copy(request.ifr_name, IFNAMSIZ - 1);
    const OwnedDescriptor socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    if (::ioctl(socket.get(), SIOCGIFMTU, &request) == 0) return request.ifr_mtu;
  }
  return dockers_mtu;
}

std::int64_t network_mtu_on(std::int64_t link, bool is_encrypted) {
  return std::min<std::int64_t>(link, net::largest_link_mtu) -
         (is_encrypted ? wireguard_headers + vxlan_in_ipv6 : vxlan_in_ipv4);
}

std::int64_t tunnel_mtu_on(std::int64_t link, const std::vector<OwnNetwork>& networks) {
  std::int64_t largest = network_mtu_on(link, true);
  for (const OwnNetwork& network : networks) largest = std::max(largest, network.mtu);
  return std::clamp<std::int64_t>(largest + vxlan_in_ipv6, net::smallest_tunnel_mtu,
                                  net::largest_link_mtu);
}

}  // namespace dockherd::agent
