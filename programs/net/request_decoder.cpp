// The part of requests.hpp that reads requests and answers.
#include <algorithm>
#include <charconv>
#include <set>

#include "base/address.hpp"
#include "base/hex.hpp"
#include "base/split.hpp"
#include "programs/net/requests.hpp"

namespace dockherd::net {

namespace {

constexpr std::size_t bridge_digits = 12;
constexpr std::uint16_t first_free_port = 1'024;
constexpr std::size_t most_keys_of_a_host = 4;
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

/// The word without that ending, and whether it had it.
std::pair<std::string_view, bool> without_ending(std::string_view word, std::string_view ending) {
  if (!word.ends_with(ending)) return {word, false};
  return {word.substr(0, word.size() - ending.size()), true};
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
  IpAddress tunnel_address(std::string_view word) {
    IpAddress address = host_of(word);
    if (!address.is_v4() || !is_in_tunnel(address)) fail(word, "an address in the tunnel");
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

  /// "tcp:8080:7480"; with "tcp6" or "udp6" also for IPv6; ":private" or ":published" may follow.
  Redirect redirect() {
    const auto [beginning, is_published] = without_ending(next(), ":published");
    const auto [word, is_private] = without_ending(beginning, ":private");
    const std::size_t first = std::min(word.find(':'), word.size());
    const std::size_t second = std::min(word.find(':', first + 1), word.size());
    const std::string_view protocol = word.substr(0, first);
    Redirect redirect;
    redirect.is_private = is_private;
    redirect.is_udp = protocol == "udp" || protocol == "udp6";
    redirect.also_ipv6 = protocol == "tcp6" || protocol == "udp6";
    redirect.is_published = is_published;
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
    return is_in_tunnel(address) ||
           (address.is_v4() && address.to_v4().to_uint() < 0xe0000000 && !is_network_zero(address));
  }
  static bool is_network_zero(const IpAddress& address) {
    return address.to_v4().to_uint() >> 24 == 0;
  }

  std::string_view rest_;
  std::optional<Error> error_;
};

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
  return words.done(RedirectNames{
      words.all<NameRedirect>([&next] { return NameRedirect{next(), next(), next()}; })});
}

/// A word that ends in "=" is a virtual address, and those after it are its targets.
Result<NetRequest> read_virtual_addresses(Words& words) {
  SetVirtualAddresses request{words.vni()};
  while (!words.empty()) {
    const auto [word, is_virtual] = without_ending(words.next(), "=");
    const IpAddress address = words.host_of(word);
    if (!address.is_v4() || (!is_virtual && request.addresses.empty())) {
      words.fail(word, "IPv4 addresses, each with \"=\" and its targets");
    } else if (is_virtual) {
      request.addresses.push_back({address});
    } else {
      request.addresses.back().targets.push_back(address);
    }
  }
  return words.done(std::move(request));
}

Result<NetRequest> read_resets(Words& words, bool only_probes) {
  ResetConnections request{only_probes};
  request.ends = words.all<RemoteEnd>([&words] {
    const std::string_view word = words.next();
    const auto [host, digits] = halves_of(word, ':');
    const auto port = number_of(digits);
    if (!port || *port > UINT16_MAX) words.fail(word, "ADDRESS:PORT with an IPv4 address");
    return RemoteEnd{words.host_of(host), static_cast<std::uint16_t>(port.value_or(0))};
  });
  return words.done(std::move(request));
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

MeshHost read_mesh_host(Words& words) {
  const std::string_view word = words.next();
  const auto [inside, outside] = halves_of(word, '@');
  const auto [address, keys] = halves_of(inside, ',');
  MeshHost host;
  host.inside = words.tunnel_address(address);
  for (const std::string_view key : split_at(keys, ",")) host.keys.emplace_back(key);
  if (host.keys.empty() || host.keys.size() > most_keys_of_a_host ||
      !std::ranges::all_of(host.keys,
                           [](const auto& key) { return address_in_tunnel(key).has_value(); }))
    words.fail(word, "ADDRESS,KEY@ADDRESS with one to four WireGuard keys");
  if (outside.empty()) return host;
  host.outside = plain_address(outside);
  if (!host.outside || host.outside->is_unspecified() || host.outside->is_loopback() ||
      host.outside->is_multicast() || is_in_tunnel(*host.outside))
    words.fail(outside, "a host's address");
  return host;
}

Result<NetRequest> read_mesh(Words& words) {
  SetMesh request;
  request.port = words.port();
  request.private_key = words.next();
  if (!address_in_tunnel(request.private_key)) words.fail("", "a WireGuard key");
  request.inside = words.tunnel_address(words.next());
  request.hosts = words.all<MeshHost>([&words] { return read_mesh_host(words); });
  return words.done(std::move(request));
}

/// "tcp:8080:10.77.0.5:80".
Result<GuardedPort> read_guarded_port(std::string_view word) {
  const auto parts = split_at(word, ":");
  const bool is_whole = parts.size() == 4 && (parts[0] == "tcp" || parts[0] == "udp");
  const auto published = is_whole ? parse_port(parts[1]) : std::nullopt,
             port = is_whole ? parse_port(parts[3]) : std::nullopt;
  const auto address = is_whole ? plain_address(parts[2]) : std::nullopt;
  if (!published || !port || !address)
    return wrong(word, "tcp:PORT:ADDRESS:PORT, or the same with udp");
  return GuardedPort{parts[0] == "udp", *published, *address, *port};
}

Result<NetRequest> read_guard(Words& words) {
  GuardPorts request;
  request.first = words.port();
  request.last = words.port();
  if (request.last < request.first) words.fail("", "the first port before the last");
  while (!words.empty() && request.ports.size() <= most_redirects) {
    const auto port = read_guarded_port(words.next());
    if (!port) return port.error();
    request.ports.push_back(*port);
  }
  return words.done(std::move(request));
}

/// Each word is a gateway, or a port with "/daemon" or "/NUMBER" after it.
Result<NetRequest> read_local_ports(Words& words) {
  SetLocalPorts request;
  while (!words.empty()) {
    const auto [word, kind] = halves_of(words.next(), '/');
    if (kind.empty()) {
      if (!request.gateways.emplace_back(words.host_of(word)).is_v4())
        return wrong(word, "an IPv4 address");
      continue;
    }
    const auto port = read_guarded_port(word);
    if (!port) return port.error();
    if (kind != "daemon" && !number_of(kind)) return wrong(kind, "daemon, or a number");
    request.ports.push_back({*port, kind == "daemon", number_of(kind).value_or(0)});
  }
  return words.done(std::move(request));
}

Result<NetRequest> read_count(Words& words) {
  CountDropped request;
  request.network_port = words.port();
  request.ingress_port = words.port();
  request.agent_ports = words.all<std::uint16_t>([&words] { return words.port(); });
  return words.done(std::move(request));
}

}  // namespace

Result<NetRequest> decode_request(std::string_view text) {
  if (text.ends_with(' ')) return wrong(text, "no space at the end");
  Words words(text);
  std::string_view what = words.next();
  const Unnamed unnamed = what.ends_with(keeps_unnamed) ? Unnamed::kept : Unnamed::removed;
  if (unnamed == Unnamed::kept) what.remove_suffix(keeps_unnamed.size());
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
  if (what == "mesh") return read_mesh(words);
  if (what == "guard") return read_guard(words);
  if (what == "virtual") return read_virtual_addresses(words);
  if (what == "local") return read_local_ports(words);
  if (what == "reset" || what == "probe") return read_resets(words, what == "probe");
  if (what == "drop-session") return words.done(DropSession{words.tunnel_address(words.next())});
  if (what == "broken-links") return words.done(ListBrokenLinks{});
  if (what == "dropped") return read_count(words);
  return wrong(what,
               "connect, disconnect, list, only-from, tunnel, tunnel-hosts, tunnel-mtu, names, "
               "redirect, redirect-names, rates, close, mesh, guard, local, virtual, reset, probe, "
               "drop-session, broken-links or dropped");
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

}  // namespace dockherd::net
