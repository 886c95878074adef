#include "config/hosts/tunnel_hosts.hpp"

#include <boost/asio/ip/address.hpp>

#include "base/address.hpp"
#include "base/fnv1a.hpp"

namespace dockherd::config {

std::string tunnel_address_of(std::string_view hostname) {
  constexpr std::uint32_t addresses =
      (1u << (32 - tunnel_subnet_bits)) - 2;  // Without the first and the last.
  const auto number = static_cast<std::uint32_t>(mixed(fnv1a(fnv1a_start, hostname)) % addresses);
  return boost::asio::ip::address_v4(tunnel_subnet_start + 1 + number).to_string();
}

bool is_outside_address(const std::string& address) {
  boost::system::error_code wrong;
  const auto parsed = boost::asio::ip::make_address(address, wrong);
  return !wrong && address.find('%') == address.npos && !parsed.is_unspecified() &&
         !parsed.is_loopback() && !parsed.is_multicast() &&
         (parsed.is_v6() || parsed.to_v4().to_uint() < tunnel_subnet_start);
}

Result<void> check_tunnel_hosts(const TunnelHosts& hosts) {
  if (hosts.size() > most_tunnel_hosts)
    return Error(errc::bad_request,
                 "a tunnel can have " + std::to_string(most_tunnel_hosts) + " hosts");
  std::map<std::string, std::string> by_address;
  for (const auto& [name, outside] : hosts) {
    const auto [other, is_free] = by_address.emplace(tunnel_address_of(name), name);
    if (!is_free)
      return Error(errc::bad_request, other->second + " and " + name +
                                          " would have the same address in the tunnel: rename one");
  }
  return {};
}

}  // namespace dockherd::config
