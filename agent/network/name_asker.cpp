#include "agent/network/name_asker.hpp"

#include <algorithm>
#include <boost/algorithm/string/case_conv.hpp>

#include "agent/network/internal_dns.hpp"
#include "base/address.hpp"
#include "base/json_path.hpp"
#include "base/split.hpp"
#include "engine_api/networks/address_ranges.hpp"
#include "engine_api/networks/asked.hpp"

namespace dockherd::agent {
namespace {

/// What dockerd gives a container of the default bridge when the host has only servers on loopback.
constexpr const char* dockers_default_server = "8.8.8.8";

/// A link is "db:database", or "/db:/web/database" as inspections have some.
void add_links(const json& links, NameAsker& asker) {
  for (const json& link : links) {
    const std::string text = link.is_string() ? link.get<std::string>() : "";
    const std::size_t colon = text.find(':');
    if (colon == text.npos) continue;
    const auto last_part = [](const std::string& path) { return path.substr(path.rfind('/') + 1); };
    asker.links[boost::to_lower_copy(last_part(text.substr(colon + 1)))] =
        last_part(text.substr(0, colon));
  }
}

/// Newer daemons give a container no default route in internal networks, and show no gateway.
bool has_route_to(const std::string& server, const json& joined) {
  const engine_api::Subnet wanted(boost::asio::ip::make_address_v4(server), 32);
  return std::ranges::any_of(joined, [&wanted](const json& endpoint) {
    const auto subnet = engine_api::parse_subnet(find_text(endpoint, "IPAddress") + "/" +
                                                 dump_json(member_at(endpoint, {"IPPrefixLen"})));
    return !find_text(endpoint, "Gateway").empty() ||
           (subnet && engine_api::overlap(*subnet, wanted));
  });
}

/// Empty when the daemon asks on the host's loopback.
std::string first_server(const json& host_config, const Resolvers& host) {
  const json& own = member_at(host_config, {"Dns"});
  if (own.is_array() && !own.empty())
    return own.front().is_string() ? own.front().get<std::string>() : "";
  const std::string mode = find_text(host_config, "NetworkMode");
  const bool has_loopback = mode != "default" && mode != "bridge" && !host.loopback.empty();
  if (has_loopback && !host.are_the_daemons) return "";
  return host.reachable.empty() ? dockers_default_server : host.reachable.front();
}

}  // namespace

NameAsker name_asker_in(const json& inspection, const std::vector<OwnNetwork>& networks,
                        const Resolvers& host) {
  NameAsker asker;
  const json& joined = member_at(inspection, {"NetworkSettings", "Networks"});
  const json& host_config = member_at(inspection, {"HostConfig"});
  add_links(member_at(host_config, {"Links"}), asker);
  for (const json& endpoint : joined) add_links(member_at(endpoint, {"Links"}), asker);
  // Each is "db:service_started:false".
  const std::string dependencies = boost::to_lower_copy(
      text_at(inspection, {"Config", "Labels", "com.docker.compose.depends_on"}));
  for (const std::string_view each : split_at(dependencies, ","))
    asker.dependencies.emplace(halves_of(each, ':').first);

  const std::string server = first_server(host_config, host);
  const auto first = std::ranges::find(networks, server, &OwnNetwork::gateway);
  // Questions for names outside would be a way out of internal networks.
  const bool has_way_out = leads_outside(joined, networks);
  const auto served = std::ranges::find_if(networks, [&joined](const OwnNetwork& each) {
    return each.has_gateway && joined.contains(each.name);
  });
  asker.misses_other_hosts =
      served != networks.end() && engine_api::hides_short_names(host_config, host.defaults);
  if (first != networks.end()) {
    const json asked = engine_api::asked_in(&member_at(inspection, {"Config", "Labels"}));
    asker.has_hosts_servers = member_at(asked, {"dns"}).empty() && has_way_out;
    if (joined.contains(first->name)) return asker;
  }
  if (served == networks.end()) return asker;
  if (!parse_ip(server, IpVersion::four) || is_loopback(server)) {
    asker.misses_other_hosts = true;
    return asker;
  }
  if (!has_way_out && !has_route_to(*parse_ip(server, IpVersion::four), joined))
    asker.misses_other_hosts = true;
  asker.redirected_server = server;
  asker.is_forwarded = has_way_out && first == networks.end();
  asker.gateway = served->gateway;
  asker.address = find_text(joined.at(served->name), "IPAddress");
  for (const json& endpoint : joined) {
    std::string address = find_text(endpoint, "IPAddress");
    if (!address.empty()) asker.addresses.push_back(std::move(address));
  }
  return asker;
}

}  // namespace dockherd::agent
