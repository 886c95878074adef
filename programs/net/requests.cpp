#include "programs/net/requests.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include "base/address.hpp"
#include "base/hex.hpp"

namespace dockherd::net {

namespace {

constexpr std::size_t wireguard_key_bytes = 32;
constexpr std::size_t key_letters = 44;
/// fd64:6f63:6b68::/48; the other ten bytes of an address are the key's first.
constexpr std::array<std::uint8_t, 6> tunnel_prefix{0xfd, 0x64, 0x6f, 0x63, 0x6b, 0x68};
void add_word(std::string& text, std::string_view word) {
  text.append(" ").append(word);
}

void add_word(std::string& text, std::uint32_t number) {
  add_word(text, std::to_string(number));
}

std::string begun(std::string_view what, Unnamed unnamed) {
  std::string text(what);
  if (unnamed == Unnamed::kept) text += keeps_unnamed;
  return text;
}

std::string encoded(const ConnectBridge& request) {
  std::string text = begun("connect", request.unnamed);
  add_word(text, request.bridge);
  add_word(text, request.vni);
  add_word(text, request.port);
  add_word(text, request.self.to_string());
  for (const IpAddress& other : request.others) add_word(text, other.to_string());
  for (const IpAddress& gone : request.gone) add_word(text, "-" + gone.to_string());
  return text;
}

std::string encoded(const Disconnect& request) {
  return "disconnect " + std::to_string(request.vni);
}

std::string encoded(const ListConnected&) {
  return "list";
}

std::string encoded(const TakeOnlyFrom& request) {
  std::string text = begun("only-from", request.unnamed);
  add_word(text, request.port);
  for (const IpAddress& host : request.hosts) add_word(text, host.to_string());
  return text;
}

std::string encoded(const OpenTunnel& request) {
  return "tunnel " + std::to_string(request.port);
}

std::string encoded(const SetTunnelHosts& request) {
  std::string text = begun("tunnel-hosts", request.unnamed);
  add_word(text, request.port);
  for (const TunnelHost& host : request.hosts)
    add_word(text, host.key + "@" + host.address.to_string());
  return text;
}

std::string encoded(const BindNames& request) {
  return std::string("names ") + (request.is_tcp ? "tcp " : "udp ") + request.address.to_string();
}

std::string encoded(const RedirectPorts& request) {
  std::string text = "redirect";
  for (const Redirect& each : request.ports) {
    add_word(text, std::string(each.is_udp ? "udp" : "tcp") + (each.also_ipv6 ? "6:" : ":"));
    text += std::to_string(each.from) + ":" + std::to_string(each.to);
    if (each.is_private) text += ":private";
    if (each.is_published) text += ":published";
  }
  return text;
}

std::string encoded(const CloseToBridges& request) {
  std::string text = "close";
  for (const std::uint16_t port : request.ports) add_word(text, port);
  for (const std::string& bridge : request.bridges) add_word(text, bridge);
  for (const IpAddress& host : request.hosts) add_word(text, host.to_string());
  return text;
}

std::string encoded(const LimitRates& request) {
  std::string text = "rates";
  for (const RateLimit& limit : request.limits) {
    add_word(text, limit.kilobits);
    for (const IpAddress& address : limit.addresses) add_word(text, address.to_string());
  }
  return text;
}

std::string encoded(const SetTunnelMtu& request) {
  return "tunnel-mtu " + std::to_string(request.mtu);
}

std::string encoded(const RedirectNames& request) {
  std::string text = "redirect-names";
  for (const auto& [container, server, gateway] : request.questions) {
    for (const IpAddress& address : {container, server, gateway})
      add_word(text, address.to_string());
  }
  return text;
}

std::string encoded(const SetVirtualAddresses& request) {
  std::string text = "virtual";
  add_word(text, request.vni);
  for (const VirtualAddress& each : request.addresses) {
    add_word(text, each.address.to_string() + "=");
    for (const IpAddress& target : each.targets) add_word(text, target.to_string());
  }
  return text;
}

std::string encoded(const ResetConnections& request) {
  std::string text = request.only_probes ? "probe" : "reset";
  for (const RemoteEnd& end : request.ends)
    add_word(text, end.address.to_string() + ":" + std::to_string(end.port));
  return text;
}

std::string encoded(const DropSession& request) {
  return "drop-session " + request.inside.to_string();
}

std::string encoded(const ListBrokenLinks&) {
  return "broken-links";
}

std::string encoded(const SetMesh& request) {
  std::string text = "mesh";
  add_word(text, request.port);
  add_word(text, request.private_key);
  add_word(text, request.inside.to_string());
  for (const MeshHost& host : request.hosts) {
    add_word(text, host.inside.to_string());
    for (const std::string& key : host.keys) text += "," + key;
    if (host.outside) text += "@" + host.outside->to_string();
  }
  return text;
}

std::string guarded_port_word(const GuardedPort& port) {
  return (port.is_udp ? "udp:" : "tcp:") + std::to_string(port.published) + ":" +
         port.address.to_string() + ":" + std::to_string(port.port);
}

std::string encoded(const GuardPorts& request) {
  std::string text = "guard";
  add_word(text, request.first);
  add_word(text, request.last);
  for (const GuardedPort& each : request.ports) add_word(text, guarded_port_word(each));
  return text;
}

std::string encoded(const SetLocalPorts& request) {
  std::string text = "local";
  for (const LocalPort& each : request.ports)
    add_word(text, guarded_port_word(each.port) + "/" +
                       (each.by_daemon ? "daemon" : std::to_string(each.one_in)));
  for (const IpAddress& gateway : request.gateways) add_word(text, gateway.to_string());
  return text;
}

std::string encoded(const CountDropped& request) {
  std::string text = "dropped";
  add_word(text, request.network_port);
  add_word(text, request.ingress_port);
  for (const std::uint16_t port : request.agent_ports) add_word(text, port);
  return text;
}

/// The value of a letter of base64; 64 for any other.
std::uint32_t base64_value(char letter) {
  constexpr std::string_view letters =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  return static_cast<std::uint32_t>(std::min(letters.find(letter), letters.size()));
}

/// The 32 bytes of a key. Nothing when it is not in base64 as WireGuard's tools write it.
std::optional<std::array<std::uint8_t, wireguard_key_bytes>> bytes_of_key(std::string_view key) {
  if (key.size() != key_letters || key.back() != '=') return std::nullopt;
  std::array<std::uint8_t, wireguard_key_bytes> bytes{};
  std::uint32_t held = 0;
  int bits = 0;
  std::size_t filled = 0;
  for (const char letter : key.substr(0, key_letters - 1)) {
    const std::uint32_t value = base64_value(letter);
    if (value > 63) return std::nullopt;
    held = (held << 6 | value) & 0xffffff;
    bits += 6;
    if (bits < 8) continue;
    bits -= 8;
    bytes[filled++] = static_cast<std::uint8_t>(held >> bits);
  }
  const bool is_padded_with_zeros = (held & ((1u << bits) - 1)) == 0;
  if (!is_padded_with_zeros) return std::nullopt;
  return bytes;
}

}  // namespace

std::string encode_request(const NetRequest& request) {
  return std::visit([](const auto& each) { return encoded(each); }, request);
}

std::string encode_answer(const Result<std::vector<std::string>>& answer) {
  if (!answer) return "error " + answer.error().message;
  std::string text = "ok";
  for (const std::string& word : *answer) add_word(text, word);
  return text;
}

std::optional<IpAddress> address_in_tunnel(std::string_view key) {
  const auto bytes = bytes_of_key(key);
  if (!bytes) return std::nullopt;
  boost::asio::ip::address_v6::bytes_type address{};
  const auto rest = std::copy(tunnel_prefix.begin(), tunnel_prefix.end(), address.begin());
  std::copy_n(bytes->begin(), address.end() - rest, rest);
  return IpAddress(boost::asio::ip::address_v6(address));
}

bool is_in_tunnel(const IpAddress& address) {
  constexpr std::uint32_t host_bits = 32 - tunnel_subnet_bits;
  if (address.is_v4())
    return address.to_v4().to_uint() >> host_bits == tunnel_subnet_start >> host_bits;
  const auto bytes = address.to_v6().to_bytes();
  return std::equal(tunnel_prefix.begin(), tunnel_prefix.end(), bytes.begin()) &&
         address.to_v6().scope_id() == 0;
}

std::string vxlan_name(std::uint32_t vni) {
  return "dv" + hex_of(vni).substr(10);
}

std::optional<std::uint32_t> vni_of_vxlan(std::string_view name) {
  std::uint32_t vni = 0;
  if (!name.starts_with("dv") || name.size() != 8) return std::nullopt;
  const char* end = name.data() + name.size();
  const auto [rest, failure] = std::from_chars(name.data() + 2, end, vni, 16);
  if (failure != std::errc() || rest != end || vni < first_vni) return std::nullopt;
  return vni;
}

std::optional<IpAddress> plain_address(std::string_view word) {
  boost::system::error_code failure;
  IpAddress address = boost::asio::ip::make_address(word, failure);
  if (failure || word.find('%') != word.npos) return std::nullopt;
  return address;
}

}  // namespace dockherd::net
