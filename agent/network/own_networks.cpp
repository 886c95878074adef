#include "agent/network/own_networks.hpp"

#include <boost/asio/ip/address.hpp>
#include <boost/asio/ip/network_v4.hpp>
#include <sstream>

#include "base/address.hpp"
#include "base/hex.hpp"
#include "base/json_path.hpp"
#include "base/json_reader.hpp"
#include "base/object_text.hpp"
#include "docker_client/container_health.hpp"
#include "engine_api/networks/network_span.hpp"
#include "trust/users.hpp"

namespace dockherd::agent {

namespace {

/// Sets the network's IPv4 addresses.
void read_ipam(std::string_view ipam, OwnNetwork& network) {
  const auto object = ObjectText::sliced(ipam);
  const auto pools = object ? elements_of(object->find("Config")) : std::nullopt;
  if (!pools) return;
  for (const std::string_view text : *pools) {
    const auto pool = ObjectText::sliced(text);
    const std::string subnet = pool ? string_of(pool->find("Subnet")).value_or("") : "";
    if (subnet.empty() || subnet.contains(':')) continue;
    network.subnet = subnet;
    network.gateway = string_of(pool->find("Gateway")).value_or("");
    network.range = string_of(pool->find("IPRange")).value_or(subnet);
  }
}

void read_options(const ObjectText& options, OwnNetwork& network) {
  const auto option = [&options](std::string_view key) {
    return string_of(options.find(key)).value_or("");
  };
  network.mtu = integer_of(option(engine_api::mtu_option)).value_or(0);
  const std::string inhibits = option("com.docker.network.bridge.inhibit_ipv4");
  network.has_gateway = option("com.docker.network.bridge.gateway_mode_ipv4") != "isolated" &&
                        inhibits.find_first_of("1tT") != 0;
}

}  // namespace

Result<std::vector<OwnNetwork>> read_own_networks(std::string_view list) {
  const auto elements = elements_of(list);
  if (!elements) return Error(errc::daemon_lost, "the daemon returned an invalid list of networks");
  std::vector<OwnNetwork> networks;
  for (const std::string_view element : *elements) {
    const auto object = ObjectText::sliced(element);
    const auto span = object ? engine_api::span_in(object->find("Labels")) : std::nullopt;
    if (!span) continue;
    OwnNetwork network;
    network.id = string_of(object->find("Id")).value_or("");
    network.name = string_of(object->find("Name")).value_or("");
    network.vni = span->vni;
    network.is_internal = object->find("Internal") == "true";
    const auto labels = ObjectText::sliced(object->find("Labels"));
    if (labels) network.owner = string_of(labels->find(trust::owner_label)).value_or("");
    read_ipam(object->find("IPAM"), network);
    network.span = *span;
    if (const auto options = ObjectText::sliced(object->find("Options")))
      read_options(*options, network);
    if (network.id.size() == 64 && !network.gateway.empty()) networks.push_back(std::move(network));
  }
  return networks;
}

std::string endpoint_signature(std::string_view entry, const std::vector<OwnNetwork>& networks) {
  const auto object = ObjectText::sliced(entry);
  const std::string_view state = object ? object->find("State") : "";
  // A paused container keeps its address and its names.
  if (state != "\"running\"" && state != "\"paused\"") return "";
  const auto settings = ObjectText::sliced(object->find("NetworkSettings"));
  const auto joined = settings ? ObjectText::sliced(settings->find("Networks")) : std::nullopt;
  if (!joined) return "";
  std::string signature;
  for (const OwnNetwork& network : networks) {
    const auto endpoint = ObjectText::sliced(joined->find(network.name));
    if (!endpoint) continue;
    signature.append(network.name).append(endpoint->find("EndpointID"));
    signature.append(endpoint->find("IPAddress")).append(endpoint->find("GlobalIPv6Address"));
  }
  if (signature.empty()) return signature;
  // Other networks decide whether it has a way outside.
  for (const std::string_view name : joined->keys()) signature.append(name);
  const bool is_ready = docker_client::is_ready(
      docker_client::health_in_status(string_of(object->find("Status")).value_or("")));
  return signature.append(object->find("Names")).append(is_ready ? "+" : "-");
}

Resolvers read_resolvers(std::string_view resolv_conf) {
  Resolvers resolvers;
  std::istringstream lines{std::string(resolv_conf)};
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::string key, address;
    words >> key;
    if (key == "search" || key == "domain")
      resolvers.defaults.search.clear();  // The last one counts.
    if (key == "search" || key == "domain" || key == "options") {
      auto& list = key == "options" ? resolvers.defaults.options : resolvers.defaults.search;
      for (std::string word; words >> word && word[0] != '#' && word[0] != ';';)
        list.push_back(word);
      continue;
    }
    words >> address;
    boost::system::error_code wrong;
    const auto parsed = boost::asio::ip::make_address(address, wrong);
    if (key != "nameserver" || wrong || parsed.is_unspecified()) continue;
    resolvers.all.push_back(address);
    if (parsed.is_v6() && parsed.to_v6().is_link_local()) continue;
    (is_loopback(address) ? resolvers.loopback : resolvers.reachable).push_back(address);
  }
  return resolvers;
}

std::vector<std::string> read_daemons_list(std::string_view daemon_json, std::string_view key) {
  return strings_in(member_at(json_or_null(daemon_json), {key}));
}

std::vector<std::string> read_routes(std::string_view routes) {
  std::vector<std::string> subnets;
  std::istringstream lines{std::string(routes)};
  std::string line;
  std::getline(lines, line);  // The headings.
  while (std::getline(lines, line)) {
    std::istringstream words(line);
    std::string interface, flags, reference, use, metric;
    std::uint32_t destination = 0, gateway = 0, mask = 0;
    words >> interface >> std::hex >> destination >> gateway >> flags >> reference >> use >>
        metric >> mask;
    const bool is_dockers =
        interface.starts_with("docker") ||
        (interface.starts_with("br-") && interface.size() == 15 && is_hex(interface.substr(3)));
    if (!words || mask == 0 || is_dockers) continue;
    // The kernel prints addresses as numbers in the machine's byte order.
    if constexpr (std::endian::native == std::endian::little) {
      destination = std::byteswap(destination);
    }
    const auto bits = static_cast<unsigned short>(std::popcount(mask));
    subnets.push_back(
        boost::asio::ip::network_v4(boost::asio::ip::address_v4(destination), bits).to_string());
  }
  return subnets;
}

}  // namespace dockherd::agent
