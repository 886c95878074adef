#include "agent/ingress/served_notice.hpp"

#include <algorithm>
#include <utility>
#include "base/address.hpp"
#include "base/host_names.hpp"
#include "base/ids.hpp"
#include "base/json_fields.hpp"
#include "base/json_path.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_of_each = 65'536;
constexpr std::int64_t largest_port = 65'535;

json written(const model::ServedContainer& container) {
  json ports = json::array();
  for (const model::PublishedPort& port : container.ports) {
    // Older agents ignore what follows the first words that they know.
    ports.push_back({port.host, port.container, port.is_udp ? "udp" : "tcp",
                     port.by_daemon ? "daemon" : "herd"});
  }
  json addresses = json::array();
  for (const auto& [network, address] : container.addresses) {
    addresses.push_back({network, address});
  }
  json text{{"id", container.id},           {"owner", container.owner},
            {"created", container.created}, {"ports", std::move(ports)},
            {"web", container.web},         {"web_port", container.web_port},
            {"ready", container.is_ready},  {"addresses", std::move(addresses)},
            {"proxy", container.proxy}};
  if (container.has_allowed_names) text["allowed_names"] = true;
  // Older agents would refuse a wildcard, and would serve the others without their options.
  if (container.options != model::RouteOptions() ||
      std::ranges::any_of(container.web, is_wildcard)) {
    text["routes"] = std::exchange(text["web"], json::array());
    text["options"] = model::labels_for(container.options);
  }
  // Agents that know "routes" may still ignore these options.
  if (!container.options.auth.empty() || !container.options.ports.empty())
    text["routes2"] = std::exchange(text["routes"], json::array());
  return text;
}

bool is_port(const json& number) {
  return number.is_number_integer() && number >= 1 && number <= largest_port;
}

model::ServedContainer read_container(const JsonReader& reader) {
  model::ServedContainer container;
  reader.read("id", container.id);
  reader.expect(looks_like_container_id(container.id), "id", "a container's full id");
  reader.read("owner", container.owner);
  container.created = reader.integer("created").value_or(0);
  for (const json& port : reader.list("ports", most_of_each)) {
    const bool is_one = port.is_array() && port.size() >= 4 && is_port(port[0]) &&
                        is_port(port[1]) && port[2].is_string() && port[3].is_string();
    reader.expect(is_one, "ports", "a list of [HOST, CONTAINER, PROTOCOL, BY]");
    if (!is_one) break;
    container.ports.push_back({port[0].get<std::uint16_t>(), port[1].get<std::uint16_t>(),
                               port[2] == "udp", port[3] != "herd"});
  }
  for (const json& address : reader.list("addresses", most_of_each)) {
    const bool is_one = address.is_array() && address.size() >= 2 && address[0].is_string() &&
                        address[1].is_string() &&
                        parse_ip(address[1].get<std::string>(), IpVersion::four);
    reader.expect(is_one, "addresses", "a list of [NETWORK, ADDRESS]");
    if (!is_one) break;
    container.addresses.push_back({address[0].get<std::string>(), address[1].get<std::string>()});
  }
  container.web = reader.strings(reader.has("routes") ? "routes" : "web", most_of_each);
  if (reader.has("routes2")) container.web = reader.strings("routes2", most_of_each);
  if (const json* const labels = reader.any("options")) {
    const auto options = model::read_route_options(labels_in(*labels));
    if (options) container.options = *options;
    if (!options) container.web.clear();  // They are of a later version.
  }
  reader.read("allowed_names", container.has_allowed_names);
  for (const std::string& name : container.web)
    reader.expect(model::web_name(name) == name, "web", "HTTP routes");
  reader.read("web_port", container.web_port, 1, largest_port);
  container.is_ready = reader.boolean("ready").value_or(true);
  reader.read("proxy", container.proxy);
  reader.expect(container.proxy.empty() || container.proxy == "v1" || container.proxy == "v2",
                "proxy", "v1 or v2");
  return container;
}

}  // namespace

std::string encode_served(const ServedNotice& notice) {
  json text{{"containers", json::array()}};
  for (const model::ServedContainer& container : notice.containers) {
    json& list = text[container.exposure == model::Exposure::everybody ? "containers" : "private"];
    list.push_back(written(container));
    if (container.exposure == model::Exposure::private_ports) list.back()["public_web"] = true;
  }
  if (notice.all) text["all"] = true;
  if (!notice.gone.empty()) text["gone"] = notice.gone;
  return dump_json(text);
}

Result<ServedNotice> decode_served(const std::string& text) {
  const JsonReader reader(parse_json(text));
  ServedNotice notice;
  reader.read("all", notice.all);
  for (const json& each : reader.list("containers", most_of_each))
    notice.containers.push_back(read_container(reader.element(each, "containers")));
  for (const json& each : reader.list("private", most_of_each)) {
    notice.containers.emplace_back(read_container(reader.element(each, "private"))).exposure =
        member_at(each, {"public_web"}) == true ? model::Exposure::private_ports
                                                : model::Exposure::all_private;
  }
  notice.gone = reader.strings("gone", most_of_each);
  return reader.result(std::move(notice));
}

}  // namespace dockherd::agent
