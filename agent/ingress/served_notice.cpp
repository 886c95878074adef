#include "agent/ingress/served_notice.hpp"

#include <algorithm>

#include "base/address.hpp"
#include "base/ids.hpp"
#include "base/json_path.hpp"
#include "base/json_reader.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_of_each = 65'536;
constexpr std::int64_t largest_port = 65'535;

Error not_served(const std::string& what) {
  return {errc::bad_request, "a notice about served containers: " + what};
}

json written(const ServedContainer& container) {
  json ports = json::array();
  for (const PublishedPort& port : container.ports) {
    // Older agents ignore what follows the first words that they know.
    ports.push_back({port.host, port.container, port.is_udp ? "udp" : "tcp",
                     port.by_daemon ? "daemon" : "herd"});
  }
  json addresses = json::array();
  for (const auto& [network, address] : container.addresses) {
    addresses.push_back({network, address});
  }
  return {{"id", container.id},           {"owner", container.owner},
          {"created", container.created}, {"ports", std::move(ports)},
          {"web", container.web},         {"web_port", container.web_port},
          {"ready", container.is_ready},  {"addresses", std::move(addresses)},
          {"proxy", container.proxy}};
}

bool is_port(const json& number) {
  return number.is_number_integer() && number >= 1 && number <= largest_port;
}

Result<PublishedPort> read_port(const json& port) {
  const bool is_one = port.is_array() && port.size() >= 4 && is_port(port[0]) && is_port(port[1]) &&
                      port[2].is_string() && port[3].is_string();
  if (!is_one) return not_served("a port is [HOST, CONTAINER, PROTOCOL, BY]");
  return PublishedPort{port[0].get<std::uint16_t>(), port[1].get<std::uint16_t>(), port[2] == "udp",
                       port[3] != "herd"};
}

Result<NetworkAddress> read_address(const json& address) {
  const bool is_one = address.is_array() && address.size() >= 2 && address[0].is_string() &&
                      address[1].is_string() &&
                      parse_ip(address[1].get<std::string>(), IpVersion::four);
  if (!is_one) return not_served("an address is [NETWORK, ADDRESS]");
  return NetworkAddress{address[0].get<std::string>(), address[1].get<std::string>()};
}

/// Reads each element of the list `key` by `read`.
template <typename Thing>
Result<std::vector<Thing>> read_each(const JsonReader& object, std::string_view key,
                                     Result<Thing> (*read)(const json&)) {
  std::vector<Thing> things;
  const json* list = object.any(key);
  if (list == nullptr) return things;
  if (!list->is_array() || list->size() > most_of_each) return object.wrong(key, "a list");
  for (const json& element : *list) {
    auto thing = read(element);
    if (!thing) return thing.error();
    things.push_back(std::move(*thing));
  }
  return things;
}

Result<ServedContainer> read_container(const json& element) {
  const auto object = JsonReader::of(element);
  if (!object) return object.error();
  ServedContainer container;
  const auto id = object->string("id");
  if (!id) return id.error();
  container.id = id->value_or("");
  if (!looks_like_container_id(container.id)) return object->wrong("id", "a container's full id");
  const auto owner = object->string("owner");
  const auto created = object->integer("created");
  if (!owner) return owner.error();
  if (!created) return created.error();
  container.owner = owner->value_or("");
  container.created = created->value_or(0);
  auto ports = read_each<PublishedPort>(*object, "ports", read_port);
  if (!ports) return ports.error();
  container.ports = std::move(*ports);
  auto addresses = read_each<NetworkAddress>(*object, "addresses", read_address);
  if (!addresses) return addresses.error();
  container.addresses = std::move(*addresses);
  const auto names = object->strings("web", most_of_each);
  if (!names) return names.error();
  for (const std::string& name : names->value_or(std::vector<std::string>())) {
    if (web_name(name) != name) return object->wrong("web", "names for the web");
    container.web.push_back(name);
  }
  const auto web_port = object->integer("web_port", 1, largest_port);
  if (!web_port) return web_port.error();
  container.web_port = static_cast<std::uint16_t>(web_port->value_or(container.web_port));
  const auto is_ready = object->boolean("ready");
  if (!is_ready) return is_ready.error();
  container.is_ready = is_ready->value_or(true);
  const auto proxy = object->string("proxy");
  if (!proxy) return proxy.error();
  container.proxy = proxy->value_or("");
  const bool is_known =
      container.proxy.empty() || container.proxy == "v1" || container.proxy == "v2";
  if (!is_known) return object->wrong("proxy", "v1 or v2");
  return container;
}

Result<ServedContainer> read_private_container(const json& element) {
  auto container = read_container(element);
  if (container)
    container->exposure = member_at(element, {"public_web"}) == true ? Exposure::private_ports
                                                                     : Exposure::all_private;
  return container;
}

}  // namespace

std::string encode_served(const ServedNotice& notice) {
  json text{{"containers", json::array()}};
  for (const ServedContainer& container : notice.containers) {
    json& list = text[container.exposure == Exposure::everybody ? "containers" : "private"];
    list.push_back(written(container));
    if (container.exposure == Exposure::private_ports) list.back()["public_web"] = true;
  }
  if (notice.all) text["all"] = true;
  if (!notice.gone.empty()) text["gone"] = notice.gone;
  return dump_json(text);
}

Result<ServedNotice> decode_served(const std::string& text) {
  const auto document = parse_json(text);
  if (!document) return document.error();
  const auto object = JsonReader::of(*document);
  if (!object) return object.error();
  ServedNotice notice;
  const auto all = object->boolean("all");
  if (!all) return all.error();
  notice.all = all->value_or(false);
  auto containers = read_each<ServedContainer>(*object, "containers", read_container);
  if (!containers) return containers.error();
  notice.containers = std::move(*containers);
  containers = read_each<ServedContainer>(*object, "private", read_private_container);
  if (!containers) return containers.error();
  notice.containers.insert(notice.containers.end(), containers->begin(), containers->end());
  const auto gone = object->strings("gone", most_of_each);
  if (!gone) return gone.error();
  notice.gone = gone->value_or(std::vector<std::string>());
  return notice;
}

}  // namespace dockherd::agent
