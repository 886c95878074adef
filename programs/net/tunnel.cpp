#include "programs/net/tunnel.hpp"

#include <set>
#include <sstream>

#include "programs/net/filters.hpp"
#include "programs/net/programs.hpp"

namespace dockherd::net {

namespace {

const std::string tunnel(tunnel_name);

/// A line of a tool's output, without its end.
std::string line_of(const std::string& text) {
  return text.substr(0, text.find('\n'));
}

Result<void> give_key() {
  const auto key = run_program({"wg", "genkey"});
  if (!key) return key.error();
  const auto set = run_program({"wg", "set", tunnel, "private-key", "/dev/stdin"}, *key);
  if (!set) return set.error();
  return {};
}

Result<std::string> public_key() {
  auto key = run_program({"wg", "show", tunnel, "public-key"});
  if (key) *key = line_of(*key);
  return key;
}

}  // namespace

Result<void> make_tunnel(Links& links) {
  if (links.has_tunnel()) return {};
  const auto added = links.add_tunnel();
  if (!added) return added.error();
  if (!*added) {
    const auto started = run_program({"wireguard-go", tunnel});
    if (!started) {
      return Error(errc::declined, "this kernel has no WireGuard, and " + started.error().message);
    }
  }
  return {};
}

Result<std::string> open_tunnel(Links& links, NftTables& rules, const OpenTunnel& wanted) {
  if (auto made = make_tunnel(links); !made) return made.error();
  auto key = public_key();
  if (key && *key == "(none)") {
    if (auto given = give_key(); !given) return given.error();
    key = public_key();
  }
  if (!key) return key;
  const auto address = address_in_tunnel(*key);
  if (!address) return Error(errc::internal, "wg shows no public key");
  const std::string port = std::to_string(wanted.port);
  const auto listens = run_program({"wg", "set", tunnel, "listen-port", port});
  if (!listens) return listens.error();
  if (auto used = links.use_tunnel(*address); !used) return used.error();
  const auto guarded = take_only_from_tunnel(rules, static_cast<std::uint16_t>(wanted.port + 1));
  if (!guarded) return guarded.error();
  return key;
}

Result<void> set_tunnel_hosts(const SetTunnelHosts& wanted) {
  const auto known = run_program({"wg", "show", tunnel, "peers"});
  if (!known) return known.error();
  std::vector<std::string> command{"wg", "set", tunnel};
  std::set<std::string> named;
  for (const TunnelHost& host : wanted.hosts) {
    named.insert(host.key);
    const std::string endpoint = host.address.to_string() + ":" + std::to_string(wanted.port);
    const std::string inside = address_in_tunnel(host.key)->to_string() + "/128";
    for (const std::string& word : {std::string("peer"), host.key, std::string("endpoint"),
                                    endpoint, std::string("allowed-ips"), inside}) {
      command.push_back(word);
    }
  }
  std::istringstream lines(*known);
  for (std::string key; std::getline(lines, key);) {
    if (wanted.unnamed == Unnamed::kept || key.empty() || named.contains(key)) continue;
    for (const std::string& word : {std::string("peer"), key, std::string("remove")}) {
      command.push_back(word);
    }
  }
  if (command.size() == 3) return {};
  const auto set = run_program(std::move(command));
  if (!set) return set.error();
  return {};
}

}  // namespace dockherd::net
