#include "agent/network/networks_notice.hpp"

#include "agent/network/lasting_addresses.hpp"
#include "base/address.hpp"
#include "base/ids.hpp"
#include "base/json_fields.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_network_names = 256;
constexpr std::int64_t largest_vni = 0xffffff;

std::uint32_t read_vni(const JsonReader& item) {
  item.require(item.has("vni"), "vni", "a network's number");
  return static_cast<std::uint32_t>(item.integer("vni", 1, largest_vni).value_or(0));
}

EndpointKey read_key(const JsonReader& item) {
  std::string id = item.string("id").value_or("");
  item.expect(looks_like_container_id(id), "id", "a container's id");
  return {std::move(id), read_vni(item)};
}

Endpoint read_endpoint(const JsonReader& item) {
  Endpoint endpoint;
  std::tie(endpoint.container, endpoint.vni) = read_key(item);
  endpoint.names = item.strings("names", most_network_names);
  item.read("address", endpoint.address);
  item.expect(parse_ip(endpoint.address, IpVersion::four).has_value(), "address",
              "an IPv4 address");
  item.read("address6", endpoint.address6);
  item.read("unhealthy", endpoint.is_unhealthy);
  item.read("virtual", endpoint.virtual_address);
  item.read("project", endpoint.project);
  endpoint.former_addresses = item.strings("former", most_former_addresses);
  return endpoint;
}

}  // namespace

std::string encode_networks(const NetworksNotice& notice) {
  json networks = json::array();
  for (const LinkedNetwork& network : notice.networks) {
    networks.push_back(
        {{"vni", network.vni}, {"name", network.name}, {"gateway", network.gateway}});
  }
  json endpoints = json::array();
  for (const Endpoint& endpoint : notice.endpoints) {
    json item{{"id", endpoint.container},
              {"vni", endpoint.vni},
              {"names", endpoint.names},
              {"address", endpoint.address}};
    if (!endpoint.address6.empty()) item["address6"] = endpoint.address6;
    if (endpoint.is_unhealthy) item["unhealthy"] = true;
    if (!endpoint.virtual_address.empty()) item["virtual"] = endpoint.virtual_address;
    if (!endpoint.former_addresses.empty()) item["former"] = endpoint.former_addresses;
    if (!endpoint.project.empty()) item["project"] = endpoint.project;
    endpoints.push_back(std::move(item));
  }
  json left = json::array();
  for (const auto& [id, vni] : notice.left) left.push_back({{"id", id}, {"vni", vni}});
  json text{{"sum", notice.sum}};
  if (notice.all) text["all"] = true;
  if (!networks.empty()) text["networks"] = std::move(networks);
  if (!notice.gone.empty()) text["gone"] = notice.gone;
  if (!endpoints.empty()) text["endpoints"] = std::move(endpoints);
  if (!left.empty()) text["left"] = std::move(left);
  return dump_json(text);
}

Result<NetworksNotice> decode_networks(const std::string& text) {
  const JsonReader reader(parse_json(text));
  NetworksNotice notice;
  reader.read("all", notice.all);
  reader.read("sum", notice.sum);
  for (const json& vni : reader.list("gone")) {
    const bool fits =
        vni.is_number_unsigned() && vni.get<std::uint64_t>() <= std::uint64_t{largest_vni};
    reader.expect(fits, "gone", "a list of networks' numbers");
    if (!fits) break;
    notice.gone.push_back(vni.get<std::uint32_t>());
  }
  const auto each_of = [&reader](std::string_view key, auto& into, const auto& read) {
    for (const json& each : reader.list(key)) {
      if (reader.ok()) into.push_back(read(reader.element(each, key)));
    }
  };
  each_of("networks", notice.networks, [](const JsonReader& item) {
    return LinkedNetwork{read_vni(item), item.required("name", "a network's name"),
                         item.string("gateway").value_or("")};
  });
  each_of("endpoints", notice.endpoints, read_endpoint);
  each_of("left", notice.left, read_key);
  return reader.result(std::move(notice));
}

}  // namespace dockherd::agent
