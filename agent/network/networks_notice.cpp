#include "agent/network/networks_notice.hpp"

#include "base/address.hpp"
#include "base/ids.hpp"
#include "base/json_reader.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_network_names = 256;
constexpr std::int64_t largest_vni = 0xffffff;

Error not_a_networks_notice(const std::string& what) {
  return {errc::bad_request, "a notice about networks: " + what};
}

/// Calls `read` with a reader of each object in the list `key`.
template <typename Read>
Result<void> each_in(const JsonReader& notice, std::string_view key, Read read) {
  const json* list = notice.any(key);
  if (list == nullptr) return {};
  if (!list->is_array()) return notice.wrong(key, "a list");
  for (const json& item : *list) {
    const auto reader = JsonReader::of(item, std::string(key) + ".");
    if (!reader) return reader.error();
    if (Result<void> taken = read(*reader); !taken) return taken;
  }
  return {};
}

Result<std::uint32_t> read_vni(const JsonReader& item) {
  const auto vni = item.integer("vni", 1, largest_vni);
  if (!vni) return vni.error();
  if (!*vni) return not_a_networks_notice("vni is missing");
  return static_cast<std::uint32_t>(**vni);
}

Result<EndpointKey> read_key(const JsonReader& item) {
  const auto id = item.string("id");
  const auto vni = read_vni(item);
  if (!vni) return vni.error();
  if (!id || !*id || !looks_like_container_id(**id)) {
    return not_a_networks_notice("id must be a container's id");
  }
  return EndpointKey(**id, *vni);
}

Result<Endpoint> read_endpoint(const JsonReader& item) {
  const auto key = read_key(item);
  if (!key) return key.error();
  auto names = item.strings("names", most_network_names);
  auto address = item.string("address");
  auto address6 = item.string("address6");
  const auto unhealthy = item.boolean("unhealthy");
  if (!names || !address || !address6 || !unhealthy)
    return not_a_networks_notice("an endpoint is wrong");
  if (!*address || !parse_ip(**address, IpVersion::four)) {
    return not_a_networks_notice("an endpoint without an IPv4 address");
  }
  Endpoint endpoint;
  endpoint.container = key->first;
  endpoint.vni = key->second;
  endpoint.names = std::move(*names).value_or(std::vector<std::string>());
  endpoint.address = std::move(*address).value_or("");
  endpoint.address6 = std::move(*address6).value_or("");
  endpoint.is_unhealthy = unhealthy->value_or(false);
  return endpoint;
}

Result<void> read_lists(const JsonReader& reader, NetworksNotice& notice) {
  auto read = each_in(reader, "networks", [&notice](const JsonReader& item) -> Result<void> {
    const auto vni = read_vni(item);
    const auto name = item.string("name");
    if (!vni) return vni.error();
    if (!name || !*name) return not_a_networks_notice("a network without a name");
    auto gateway = item.string("gateway");
    if (!gateway) return gateway.error();
    notice.networks.push_back({*vni, **name, std::move(*gateway).value_or("")});
    return {};
  });
  if (!read) return read;
  read = each_in(reader, "endpoints", [&notice](const JsonReader& item) -> Result<void> {
    auto endpoint = read_endpoint(item);
    if (!endpoint) return endpoint.error();
    notice.endpoints.push_back(std::move(*endpoint));
    return {};
  });
  if (!read) return read;
  return each_in(reader, "left", [&notice](const JsonReader& item) -> Result<void> {
    auto key = read_key(item);
    if (!key) return key.error();
    notice.left.push_back(std::move(*key));
    return {};
  });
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
  const auto document = parse_json(text);
  if (!document) return document.error();
  const auto reader = JsonReader::of(*document);
  if (!reader) return reader.error();
  NetworksNotice notice;
  const auto all = reader->boolean("all");
  const auto sum = reader->string("sum");
  if (!all || !sum) return not_a_networks_notice("all or sum is wrong");
  notice.all = all->value_or(false);
  notice.sum = sum->value_or("");
  if (const json* gone = reader->any("gone")) {
    if (!gone->is_array()) return reader->wrong("gone", "a list");
    for (const json& vni : *gone) {
      const bool fits = vni.is_number_unsigned() &&
                        vni.get<std::uint64_t>() <= static_cast<std::uint64_t>(largest_vni);
      if (!fits) return not_a_networks_notice("gone must have VNIs");
      notice.gone.push_back(vni.get<std::uint32_t>());
    }
  }
  if (auto read = read_lists(*reader, notice); !read) return read.error();
  return notice;
}

}  // namespace dockherd::agent
