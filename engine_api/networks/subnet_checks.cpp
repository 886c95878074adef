#include "engine_api/networks/subnet_checks.hpp"

#include <algorithm>
#include <boost/asio/ip/network_v4.hpp>

#include "base/json_path.hpp"
#include "base/json_reader.hpp"
#include "docker_client/api_version.hpp"
#include "engine_api/herd/network_id.hpp"

namespace dockherd::engine_api {

namespace {

/// Docker 27.0.
constexpr docker_client::ApiVersion chooses_ipv6_subnets{1, 46};

/// The host whose address is in the subnet; empty: there is none.
std::string host_within(const std::string& subnet, const std::vector<HerdNode>& hosts) {
  boost::system::error_code wrong;
  const auto network = asio::ip::make_network_v4(subnet, wrong);
  if (wrong) return {};  // The daemon refuses it.
  for (const HerdNode& host : hosts) {
    const auto address = asio::ip::make_address_v4(host.view.ip, wrong);
    const asio::ip::network_v4 around(address, network.prefix_length());
    if (!wrong && around.canonical() == network.canonical()) return host.view.name;
  }
  return {};
}

std::string subnet_refusal(const std::string& subnet, const std::string& host) {
  return "the subnet " + subnet + " has the address of " + host +
         " in it: the hosts would not reach each other any more";
}

}  // namespace

std::optional<std::string> why_no_subnet(const json& body, const std::vector<HerdNode>& hosts) {
  const std::string driver = find_text(body, "Driver");
  if (!driver.empty() && driver != "bridge" && driver != "default") return std::nullopt;
  for (const json& pool : member_at(body, {"IPAM", "Config"})) {
    const std::string subnet = find_text(pool, "Subnet");
    const std::string host = host_within(subnet, hosts);
    if (!host.empty()) return subnet_refusal(subnet, host);
  }
  return std::nullopt;
}

std::string ipv6_subnet_for(std::string_view network) {
  const std::string id = herd_network_id(network);
  return "fd" + id.substr(0, 2) + ":" + id.substr(2, 4) + ":" + id.substr(6, 4) + ":" +
         id.substr(10, 4) + "::/64";
}

bool give_ipv6_subnet(json& body, const std::vector<HerdNode>& hosts) {
  const std::string name = find_text(body, "Name");
  if (member_at(body, {"EnableIPv6"}) != true || name.empty()) return false;
  const auto chooses = [](const HerdNode& host) {
    const auto version = docker_client::ApiVersion::parse(host.api_version);
    return version && *version >= chooses_ipv6_subnets;
  };
  const auto choosing = std::ranges::count_if(hosts, chooses);
  if (choosing == 0 || static_cast<std::size_t>(choosing) == hosts.size()) return false;

  json* ipam = &member_of(body, "IPAM");
  if (ipam->is_null()) *ipam = json::object();
  if (!ipam->is_object()) return false;  // The daemons refuse it.
  json* pools = &member_of(*ipam, "Config");
  if (pools->is_null()) *pools = json::array();
  if (!pools->is_array()) return false;
  for (const json& pool : *pools) {
    if (find_text(pool, "Subnet").contains(':')) return false;
  }
  pools->push_back({{"Subnet", ipv6_subnet_for(name)}});
  return true;
}

}  // namespace dockherd::engine_api
