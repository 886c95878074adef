#include "agent/privileged/requests.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <set>
#include <utility>

#include "base/hex.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t bridge_digits = 12;
constexpr std::size_t wireguard_key_bytes = 32;
constexpr std::size_t key_letters = 44;
constexpr std::uint16_t first_free_port = 1'024;
/// fd64:6f63:6b68::/48; the other ten bytes of an address are the key's first.
constexpr std::array<std::uint8_t, 6> tunnel_prefix{0xfd, 0x64, 0x6f, 0x63, 0x6b, 0x68};
constexpr std::size_t longest_shown = 64;

Error wrong(std::string_view word, std::string_view expected) {
  return {errc::bad_request, "expected " + std::string(expected) + ", got \"" +
                                 std::string(word.substr(0, longest_shown)) + "\""};
}

std::optional<std::uint32_t> number_of(std::string_view word) {
  std::uint32_t number = 0;
  const char* end = word.data() + word.size();
  const auto [rest, failure] = std::from_chars(word.data(), end, number);
  if (failure != std::errc() || rest != end || word.empty()) return std::nullopt;
  return number;
}

/// Takes a request's words one after the other. After the first wrong one all are refused.
class Words {
 public:
  explicit Words(std::string_view text) : rest_(text) {}

  bool empty() const { return rest_.empty(); }
  std::string_view next() {
    const std::size_t end = std::min(rest_.find(' '), rest_.size());
    const std::string_view word = rest_.substr(0, end);
    rest_.remove_prefix(std::min(end + 1, rest_.size()));
    return word;
  }

  std::uint32_t vni() {
    const std::string_view word = next();
    const auto number = number_of(word);
    if (number && *number >= first_vni && *number <= last_vni) return *number;
    fail(word, "a VNI from 8388608 to 16777215");
    return first_vni;
  }
  std::uint16_t port() {
    const std::string_view word = next();
    const auto number = number_of(word);
    if (number && *number >= first_free_port && *number <= last_link_port) {
      return static_cast<std::uint16_t>(*number);
    }
    fail(word, "a port from 1024 to 65534");
    return 0;
  }
  std::string bridge() { return bridge_of(next()); }
  std::string bridge_of(std::string_view word) {
    const bool is_dockers =
        word.starts_with("br-") && word.size() == 3 + bridge_digits && is_hex(word.substr(3));
    if (!is_dockers) fail(word, "a bridge of Docker's, \"br-\" and 12 digits");
    return std::string(word);
  }
  IpAddress host() { return host_of(next()); }
  IpAddress host_of(std::string_view word) {
    boost::system::error_code failure;
    IpAddress address = boost::asio::ip::make_address(word, failure);
    if (failure || !is_host(address)) fail(word, "a host's address");
    return address;
  }
  template <typename Thing, typename Read>
  std::vector<Thing> all(Read read) {
    std::vector<Thing> things;
    while (!rest_.empty() && !error_) {
      things.push_back(read());
      if (things.size() > most_linked_hosts) fail("", "at most 1024 hosts");
    }
    return things;
  }
  TunnelHost tunnel_host() {
    const std::string_view word = next();
    const std::size_t end = std::min(word.rfind('@'), word.size());
    TunnelHost host;
    host.key = std::string(word.substr(0, end));
    if (!address_in_tunnel(host.key)) fail(word, "KEY@ADDRESS with a WireGuard key");
    host.address = host_of(word.substr(std::min(end + 1, word.size())));
    if (!host.address.is_v4()) fail(word, "an IPv4 address");
    return host;
  }

  /// "tcp:8080:7480"; with "tcp6" also for IPv6.
  Redirect redirect() {
    const std::string_view word = next();
    const std::size_t first = std::min(word.find(':'), word.size());
    const std::size_t second = std::min(word.find(':', first + 1), word.size());
    const std::string_view protocol = word.substr(0, first);
    Redirect redirect;
    redirect.is_udp = protocol == "udp";
    redirect.also_ipv6 = protocol == "tcp6";
    const auto from = number_of(word.substr(std::min(first + 1, word.size()), second - first - 1));
    const auto to = number_of(word.substr(std::min(second + 1, word.size())));
    const bool is_known = redirect.is_udp || redirect.also_ipv6 || protocol == "tcp";
    const bool fits =
        from && to && *from > 0 && *from <= 65'535 && *to >= first_free_port && *to <= 65'535;
    if (!is_known || !fits) {
      fail(word, "tcp:PORT:PORT, tcp6:PORT:PORT or udp:PORT:PORT, the second from 1024");
      return redirect;
    }
    redirect.from = static_cast<std::uint16_t>(*from);
    redirect.to = static_cast<std::uint16_t>(*to);
    return redirect;
  }

  void fail(std::string_view word, std::string_view expected) {
    if (!error_) error_ = wrong(word, expected);
  }
  Result<NetRequest> done(NetRequest request) {
    if (!rest_.empty()) fail(next(), "no more words");
    if (error_) return *error_;
    return request;
  }

 private:
  /// One machine's: not all, none, a group or the asking host itself.
  static bool is_host(const IpAddress& address) {
    if (address.is_unspecified() || address.is_loopback() || address.is_multicast()) return false;
    if (address.is_v4()) return address.to_v4().to_uint() < 0xe0000000 && !is_network_zero(address);
    const auto bytes = address.to_v6().to_bytes();
    return std::equal(tunnel_prefix.begin(), tunnel_prefix.end(), bytes.begin()) &&
           address.to_v6().scope_id() == 0;
  }
  static bool is_network_zero(const IpAddress& address) {
    return address.to_v4().to_uint() >> 24 == 0;
  }

  std::string_view rest_;
  std::optional<Error> error_;
};

void add_word(std::string& text, std::string_view word) {
  text.append(" ").append(word);
}

void add_word(std::string& text, std::uint32_t number) {
  add_word(text, std::to_string(number));
}

/// The request's first word: with this ending, hosts that are not named are kept.
constexpr std::string_view also = "-also";

std::string begun(std::string_view what, Unnamed unnamed) {
  std::string text(what);
  if (unnamed == Unnamed::kept) text += also;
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
    add_word(text, each.is_udp ? "udp:" : each.also_ipv6 ? "tcp6:" : "tcp:");
    text += std::to_string(each.from) + ":" + std::to_string(each.to);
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

Result<NetRequest> read_tunnel_mtu(Words& words) {
  const std::string_view word = words.next();
  const std::uint32_t mtu = number_of(word).value_or(0);
  if (mtu < smallest_tunnel_mtu || mtu > largest_link_mtu)
    words.fail(word, "an MTU from 1280 to 9000");
  return words.done(SetTunnelMtu{mtu});
}

Result<NetRequest> read_name_redirects(Words& words) {
  const auto next = [&words] {
    IpAddress address = words.host();
    if (!address.is_v4()) words.fail(address.to_string(), "an IPv4 address");
    return address;
  };
  // The members of a braced list are read in their order.
  return words.done(RedirectNames{words.all<NameRedirect>([&next] {
    return NameRedirect{next(), next(), next()};
  })});
}

Result<NetRequest> read_rates(Words& words) {
  LimitRates request;
  while (!words.empty()) {
    const std::string_view word = words.next();
    if (const auto kilobits = number_of(word); kilobits > 0u) {
      request.limits.push_back({*kilobits, {}});
    } else if (const auto address = plain_address(word); address && !request.limits.empty()) {
      request.limits.back().addresses.push_back(*address);
    } else {
      words.fail(word, "kilobits a second, then addresses");
    }
  }
  return words.done(std::move(request));
}

/// Ports, bridges and hosts are told apart by their form.
Result<NetRequest> read_close(Words& words) {
  CloseToBridges request;
  while (!words.empty()) {
    const std::string_view word = words.next();
    if (const auto port = number_of(word)) {
      request.ports.push_back(static_cast<std::uint16_t>(*port));
      if (*port == 0 || *port > 65'535) words.fail(word, "a port from 1 to 65535");
    } else if (word.starts_with("br-")) {
      request.bridges.push_back(words.bridge_of(word));
    } else {
      request.hosts.push_back(words.host_of(word));
      if (!request.hosts.back().is_v4()) words.fail(word, "an IPv4 address");
    }
    if (request.hosts.size() > most_linked_hosts) words.fail("", "at most 1024 hosts");
  }
  return words.done(std::move(request));
}

Result<NetRequest> read_redirects(Words& words) {
  RedirectPorts request;
  std::set<std::pair<bool, std::uint16_t>> known;
  while (!words.empty()) {
    const Redirect redirect = words.redirect();
    if (!known.emplace(redirect.is_udp, redirect.from).second) {
      words.fail(std::to_string(redirect.from), "each port once");
    }
    request.ports.push_back(redirect);
    if (request.ports.size() > most_redirects) {
      words.fail("", "at most 4096 ports");
      break;
    }
  }
  return words.done(std::move(request));
}

Result<NetRequest> read_connect(Words& words, Unnamed unnamed) {
  ConnectBridge request;
  request.unnamed = unnamed;
  request.bridge = words.bridge();
  request.vni = words.vni();
  request.port = words.port();
  request.self = words.host();
  while (!words.empty()) {
    std::string_view word = words.next();
    const bool is_gone = word.starts_with('-');
    if (is_gone) word.remove_prefix(1);
    auto& list = is_gone ? request.gone : request.others;
    list.push_back(words.host_of(word));
    const IpAddress& other = list.back();
    if (other == request.self || other.is_v4() != request.self.is_v4()) {
      words.fail(word, "another host's address, all of one IP version");
    }
    if (list.size() > most_linked_hosts) words.fail("", "at most 1024 hosts");
  }
  return words.done(std::move(request));
}

Result<NetRequest> read_only_from(Words& words, Unnamed unnamed) {
  TakeOnlyFrom request;
  request.unnamed = unnamed;
  request.port = words.port();
  request.hosts = words.all<IpAddress>([&words] { return words.host(); });
  for (const IpAddress& host : request.hosts) {
    if (!host.is_v4()) words.fail(host.to_string(), "an IPv4 address");
  }
  return words.done(std::move(request));
}

Result<NetRequest> read_tunnel_hosts(Words& words, Unnamed unnamed) {
  SetTunnelHosts request;
  request.unnamed = unnamed;
  request.port = words.port();
  request.hosts = words.all<TunnelHost>([&words] { return words.tunnel_host(); });
  return words.done(std::move(request));
}

Result<NetRequest> read_names(Words& words) {
  BindNames request;
  const std::string_view protocol = words.next();
  if (protocol != "udp" && protocol != "tcp") words.fail(protocol, "udp or tcp");
  request.is_tcp = protocol == "tcp";
  request.address = words.host();
  if (!request.address.is_v4()) words.fail(request.address.to_string(), "an IPv4 address");
  return words.done(std::move(request));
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

Result<NetRequest> decode_request(std::string_view text) {
  if (text.ends_with(' ')) return wrong(text, "no space at the end");
  Words words(text);
  std::string_view what = words.next();
  const Unnamed unnamed = what.ends_with(also) ? Unnamed::kept : Unnamed::removed;
  if (unnamed == Unnamed::kept) what.remove_suffix(also.size());
  if (what == "connect") return read_connect(words, unnamed);
  if (what == "only-from") return read_only_from(words, unnamed);
  if (what == "tunnel-hosts") return read_tunnel_hosts(words, unnamed);
  if (unnamed == Unnamed::kept) return wrong(what, "connect, only-from or tunnel-hosts");
  if (what == "disconnect") return words.done(Disconnect{words.vni()});
  if (what == "list") return words.done(ListConnected{});
  if (what == "tunnel") return words.done(OpenTunnel{words.port()});
  if (what == "names") return read_names(words);
  if (what == "redirect") return read_redirects(words);
  if (what == "tunnel-mtu") return read_tunnel_mtu(words);
  if (what == "redirect-names") return read_name_redirects(words);
  if (what == "rates") return read_rates(words);
  if (what == "close") return read_close(words);
  return wrong(what,
               "connect, disconnect, list, only-from, tunnel, tunnel-hosts, tunnel-mtu, names, "
               "redirect, redirect-names, rates or close");
}

std::string encode_answer(const Result<std::vector<std::string>>& answer) {
  if (!answer) return "error " + answer.error().message;
  std::string text = "ok";
  for (const std::string& word : *answer) add_word(text, word);
  return text;
}

Result<std::vector<std::string>> decode_answer(std::string_view text) {
  Words words(text);
  const std::string_view outcome = words.next();
  if (outcome != "ok") {
    const std::string_view why = outcome == "error"
                                     ? text.substr(std::min<std::size_t>(6, text.size()))
                                     : "an answer that is not understood";
    return Error(errc::declined, std::string(why));
  }
  std::vector<std::string> all;
  while (!words.empty()) all.emplace_back(words.next());
  return all;
}

std::optional<IpAddress> address_in_tunnel(std::string_view key) {
  const auto bytes = bytes_of_key(key);
  if (!bytes) return std::nullopt;
  boost::asio::ip::address_v6::bytes_type address{};
  const auto rest = std::copy(tunnel_prefix.begin(), tunnel_prefix.end(), address.begin());
  std::copy_n(bytes->begin(), address.end() - rest, rest);
  return IpAddress(boost::asio::ip::address_v6(address));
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

}  // namespace dockherd::agent
