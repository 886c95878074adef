#include "engine_api/networks/network_span.hpp"

#include <algorithm>
#include <boost/asio/ip/network_v6.hpp>

#include "base/json_fields.hpp"
#include "base/json_path.hpp"
#include "base/network_names.hpp"
#include "base/object_text.hpp"
#include "engine_api/networks/subnet_checks.hpp"

namespace dockherd::engine_api {

namespace {

constexpr std::string_view bridge_name_option = "com.docker.network.bridge.name";
/// A host's IPv6 range has its IPv4 range's first address in it, so it is its alone, too.
constexpr unsigned short ipv6_range_prefix = 96;
constexpr unsigned short longest_ipv6_subnet = 64;
/// Docker would give a container the range's first address, which ends in 0.
constexpr const char* unused_address = "dockherd-first";

using Address4 = boost::asio::ip::address_v4;
using Address6 = boost::asio::ip::address_v6;

bool is_ipv6(const json& pool) {
  return find_text(pool, "Subnet").contains(':');
}

std::optional<boost::asio::ip::network_v6> ipv6_subnet(const json& pool) {
  boost::system::error_code wrong;
  const auto subnet = boost::asio::ip::make_network_v6(find_text(pool, "Subnet"), wrong);
  if (wrong || subnet.prefix_length() > longest_ipv6_subnet) return std::nullopt;
  return subnet.canonical();
}

const json* asked_pools(const json& body) {
  const json& pools = member_at(body, {"IPAM", "Config"});
  return pools.is_array() ? &pools : nullptr;
}

bool is_set(const json& body, std::string_view member) {
  return member_at(body, {member}) == true;
}

void take_address(AddressRoom& room, const std::string& text) {
  boost::system::error_code wrong;
  const auto address = boost::asio::ip::make_address_v4(text, wrong);
  if (!wrong) room.taken.emplace_back(address, static_cast<unsigned short>(32));
}

/// Nothing when the pool's addresses are not understood: the daemon says what is wrong.
std::optional<AddressRoom> room_in(const json& pool) {
  const std::string range = find_text(pool, "IPRange");
  const auto within = parse_subnet(range.empty() ? find_text(pool, "Subnet") : range);
  if (!within) return std::nullopt;
  AddressRoom room{*within, {}};
  take_address(room, find_text(pool, "Gateway"));
  for (const auto& [name, address] : labels_in(member_at(pool, {"AuxiliaryAddresses"})))
    take_address(room, address);
  return room;
}

const json* ipv4_pool(const json& pools) {
  const auto found = std::ranges::find_if(
      pools, [](const json& pool) { return !is_ipv6(pool) && !find_text(pool, "Subnet").empty(); });
  return found == pools.end() ? nullptr : &*found;
}

json ipv4_on_host(json pool, const Subnet& range, bool keeps_gateway) {
  const std::uint32_t first = range.canonical().address().to_uint();
  member_of(pool, "IPRange") = range.canonical().to_string();
  if (!keeps_gateway || find_text(pool, "Gateway").empty()) {
    member_of(pool, "Gateway") = Address4(first + 1).to_string();
  }
  json& others = member_of(pool, "AuxiliaryAddresses");
  if (!others.is_object()) others = json::object();
  others[unused_address] = Address4(first).to_string();
  return pool;
}

json ipv6_on_host(json pool, const Subnet& range, bool keeps_gateway) {
  const auto subnet = ipv6_subnet(pool);
  if (!subnet) return pool;
  Address6::bytes_type first = subnet->canonical().address().to_bytes();
  const auto own = range.canonical().address().to_bytes();
  std::copy(own.begin(), own.end(), first.begin() + 8);
  member_of(pool, "IPRange") =
      Address6(first).to_string() + "/" + std::to_string(ipv6_range_prefix);
  if (!keeps_gateway || find_text(pool, "Gateway").empty()) {
    first.back() = 1;
    member_of(pool, "Gateway") = Address6(first).to_string();
  }
  return pool;
}

}  // namespace

std::string encode_span(const NetworkSpan& span) {
  json ranges = json::object();
  for (const auto& [host, range] : span.ranges) ranges[host] = range.to_string();
  json text{{"vni", span.vni},
            {"pools", span.pools},
            {"gateway_host", span.gateway_host},
            {"ranges", std::move(ranges)}};
  if (span.mtu > 0) text["mtu"] = span.mtu;
  return dump_json(text);
}

std::optional<NetworkSpan> decode_span(std::string_view text) {
  const JsonReader reader(parse_json(text));
  NetworkSpan span;
  reader.read("vni", span.vni, 1, 0xffffff);
  reader.read("gateway_host", span.gateway_host);
  span.pools = reader.list("pools");
  span.mtu = static_cast<std::int64_t>(amount_at(reader.whole(), {"mtu"}));
  const JsonReader ranges = reader.object("ranges");
  if (!reader.ok() || !reader.has("vni") || !reader.has("pools") || !reader.has("ranges"))
    return std::nullopt;
  for (const auto& [host, range] : ranges.whole().items()) {
    const auto read = range.is_string() ? parse_subnet(range.get<std::string>()) : std::nullopt;
    if (!read) return std::nullopt;
    span.ranges.emplace(host, *read);
  }
  return span;
}

std::optional<NetworkSpan> span_in(std::string_view labels) {
  const auto text = string_of(slice_at(labels, {span_label}));
  return text ? decode_span(*text) : std::nullopt;
}

std::uint32_t vni_in(std::string_view network) {
  const auto span = span_in(slice_at(network, {"Labels"}));
  return span ? span->vni : 0;
}

std::string why_no_span(const json& body) {
  const std::string driver = find_text(body, "Driver");
  if (!driver.empty() && driver != "bridge" && driver != "default")
    return "it is not a bridge network";
  if (text_at(body, {"Labels", scope_label}) == "host") return "its label says so";
  if (find_member(member_at(body, {"Options"}), bridge_name_option) != nullptr)
    return "its bridge has a custom name";
  if (member_at(body, {"EnableIPv4"}) == false) return "it has no IPv4 addresses";
  if (is_set(body, "ConfigOnly") || is_set(body, "Ingress") ||
      !text_at(body, {"ConfigFrom", "Network"}).empty())
    return "it is made from another network's settings";
  const std::string addresses_by = text_at(body, {"IPAM", "Driver"});
  if (!addresses_by.empty() && addresses_by != "default") return "it has a custom IPAM driver";
  const json* pools = asked_pools(body);
  if (pools == nullptr) return "";
  const auto ipv4_pools = std::ranges::count_if(*pools, std::not_fn(is_ipv6));
  if (ipv4_pools > 1) return "it has several IPv4 subnets";
  const bool has_long_ipv6 = std::ranges::any_of(
      *pools, [](const json& pool) { return is_ipv6(pool) && !ipv6_subnet(pool); });
  return has_long_ipv6 ? "its IPv6 subnet is smaller than /64" : "";
}

bool names_subnet(const json& body) {
  const json* pools = asked_pools(body);
  const json* pool = pools == nullptr ? nullptr : ipv4_pool(*pools);
  return pool != nullptr && !find_text(*pool, "Subnet").empty();
}

std::int64_t choose_mtu(const json& body, const std::vector<std::int64_t>& of_hosts) {
  constexpr std::int64_t least_for_ipv6 = 1'280;
  const json* options = find_member(body, "Options");
  if (of_hosts.empty() || (options != nullptr && find_member(*options, mtu_option) != nullptr))
    return 0;
  const std::int64_t mtu = *std::min_element(of_hosts.begin(), of_hosts.end());
  return mtu > 0 && is_set(body, "EnableIPv6") ? std::max(mtu, least_for_ipv6) : mtu;
}

std::optional<AddressRoom> address_room_of(const NetworkSpan& span) {
  const json* pool = ipv4_pool(span.pools);
  return pool == nullptr ? std::nullopt : room_in(*pool);
}

Result<void> add_ranges(NetworkSpan& span, const std::vector<std::string>& joining,
                        std::size_t hosts) {
  auto room = address_room_of(span);
  if (!room) return Error(errc::bad_request, "the network's subnet is not understood");
  for (const auto& [host, range] : span.ranges) room->taken.push_back(range);
  for (const std::string& host : joining) {
    if (span.ranges.contains(host)) continue;
    const auto range = choose_range(room->within, room->taken, hosts, host);
    if (!range) {
      return Error(errc::bad_request, room->within.to_string() + " is too small for " +
                                          std::to_string(hosts) + " hosts");
    }
    room->taken.push_back(*range);
    span.ranges.emplace(host, *range);
  }
  return {};
}

Result<NetworkSpan> plan_span(const json& body, const std::vector<std::string>& hosts,
                              const std::vector<Subnet>& taken) {
  NetworkSpan span;
  span.gateway_host = hosts.front();
  if (const json* asked = asked_pools(body)) {
    for (const json& pool : *asked) {
      if (!find_text(pool, "Subnet").empty()) span.pools.push_back(pool);
    }
  }
  const std::string name = find_text(body, "Name");
  const bool chooses = !names_subnet(body);
  if (chooses) {
    const auto subnet = choose_subnet(name, taken);
    if (!subnet) {
      return Error(errc::bad_request,
                   "all private subnets are in use on some host: name one with --subnet");
    }
    span.pools.insert(span.pools.begin(), json{{"Subnet", subnet->to_string()}});
  }
  const bool has_ipv6 = std::ranges::any_of(span.pools, is_ipv6);
  if (is_set(body, "EnableIPv6") && !has_ipv6) {
    span.pools.push_back({{"Subnet", ipv6_subnet_for(name)}});
  }
  if (auto added = add_ranges(span, hosts, hosts.size()); !added) return added.error();
  if (chooses) {
    // A daemon shows the gateway of a subnet that it chose, and scripts look for it.
    const json first = ipv4_on_host(span.pools.front(), span.ranges.at(hosts.front()), false);
    span.pools.front()["Gateway"] = first["Gateway"];
  }
  return span;
}

json body_on_host(json body, const NetworkSpan& span, const std::string& host) {
  const Subnet& range = span.ranges.at(host);
  const bool keeps_gateway = host == span.gateway_host;
  json pools = json::array();
  for (const json& pool : span.pools) {
    pools.push_back(is_ipv6(pool) ? ipv6_on_host(pool, range, keeps_gateway)
                                  : ipv4_on_host(pool, range, keeps_gateway));
  }
  member_of(made_object(body, "IPAM"), "Config") = std::move(pools);
  made_object(body, "Labels")[std::string(span_label)] = encode_span(span);
  if (span.mtu > 0)
    made_object(body, "Options")[std::string(mtu_option)] = std::to_string(span.mtu);
  return body;
}

std::string as_asked(std::string_view network) {
  auto object = ObjectText::sliced(network);
  const std::string_view labels = object ? object->find("Labels") : std::string_view();
  const auto span = labels.find(span_label) == labels.npos ? std::nullopt : span_in(labels);
  if (!span) return std::string(network);
  auto shown = ObjectText::sliced(labels);
  shown->erase(span_label);
  const std::string left = shown->text();
  auto ipam = ObjectText::sliced(object->find("IPAM"));
  if (ipam) {
    ipam->set("Config", dump_json(span->pools));
    const std::string text = ipam->text();
    object->set("IPAM", text);
  }
  if (auto options = ObjectText::sliced(object->find("Options")); options && span->mtu > 0) {
    options->erase(mtu_option);
    object->set("Options", options->text());
  }
  object->set("Labels", left);
  return object->text();
}

}  // namespace dockherd::engine_api
