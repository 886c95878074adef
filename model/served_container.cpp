#include "model/served_container.hpp"

#include <algorithm>
#include <set>
#include <sstream>

#include "base/address.hpp"
#include "base/host_names.hpp"
#include "base/json_path.hpp"
#include "base/move_names.hpp"
#include "base/object_text.hpp"
#include "base/port_labels.hpp"
#include "base/service_names.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "model/path_depth.hpp"
#include "trust/users.hpp"

namespace dockherd::model {

namespace {

constexpr std::size_t longest_web_name = 1'024;
constexpr std::string_view blanks = " \t\r\n";
/// These mean something else in a URL, or would have to be escaped where names are written.
constexpr std::string_view forbidden = "\"'\\?#%";

std::string label_of(const docker_client::ContainerSummary& container, std::string_view key) {
  const auto found = container.labels.find(std::string(key));
  return found == container.labels.end() ? "" : found->second;
}

std::uint16_t port_in(const ObjectText& entry, std::string_view key) {
  const auto port = integer_of(entry.find(key));
  return port && *port > 0 && *port <= 65'535 ? static_cast<std::uint16_t>(*port) : 0;
}

/// Ports on one address of the host alone are that address's.
bool is_for_everybody(const ObjectText& entry) {
  const auto address = string_of(entry.find("IP"));
  return !address || address->empty() || *address == "0.0.0.0";
}

/// From "Ports" of the daemon's list. `exposed` gets the container's TCP ports, published or not.
void read_ports(std::string_view list, std::vector<PublishedPort>& ports,
                std::vector<std::uint16_t>& exposed) {
  const auto entries = elements_of(list);
  if (!entries) return;
  for (const std::string_view text : *entries) {
    const auto entry = ObjectText::sliced(text);
    if (!entry) continue;
    const auto protocol = string_of(entry->find("Type"));
    const PublishedPort port{port_in(*entry, "PublicPort"), port_in(*entry, "PrivatePort"),
                             protocol == "udp"};
    if (protocol == "tcp") exposed.push_back(port.container);
    const bool is_known = port.is_udp || protocol == "tcp";
    if (port.host != 0 && is_known && is_for_everybody(*entry)) ports.push_back(port);
  }
}

/// Those that the herd publishes: {"25/tcp":"2525"}.
void read_herds_ports(const json& served, std::vector<PublishedPort>& ports) {
  for (const auto& [name, host_port] : served.items()) {
    const auto own = parse_port(std::string_view(name).substr(0, name.find('/')));
    const auto host =
        host_port.is_string() ? parse_port(host_port.get<std::string>()) : std::nullopt;
    if (own && host) ports.push_back({*host, *own, false, false});
  }
}

/// Those of a service, which the herd publishes, too: "8080:80/tcp,53:53/udp".
void read_service_ports(std::string_view label, std::vector<PublishedPort>& ports) {
  for (const std::string_view entry : split_at(label, ",")) {
    const auto [numbers, protocol] = halves_of(entry, '/');
    const auto host = parse_port(halves_of(numbers, ':').first);
    const auto own = parse_port(halves_of(numbers, ':').second);
    if (host && own) ports.push_back({*host, *own, protocol == "udp", false});
  }
}

/// In the order in which Docker chooses the default route.
std::vector<NetworkAddress> read_addresses(std::string_view settings) {
  std::map<std::string, std::tuple<bool, std::int64_t, bool>> ranks;
  std::vector<NetworkAddress> addresses;
  const auto object = ObjectText::sliced(settings);
  const auto networks = object ? slice_json_object(object->find("Networks"))
                               : Result<std::vector<JsonMember>>(std::vector<JsonMember>());
  if (!networks) return addresses;
  for (const auto& [key, value] : *networks) {
    const auto endpoint = ObjectText::sliced(value);
    const auto name = string_of("\"" + std::string(key) + "\"");
    std::string address = endpoint ? string_of(endpoint->find("IPAddress")).value_or("") : "";
    if (name == hosts_network) address = "127.0.0.1";
    if (!name || !endpoint || address.empty()) continue;
    addresses.push_back({*name, address});
    const auto has = [&endpoint](const char* member) {
      return !string_of(endpoint->find(member)).value_or("").empty();
    };
    ranks[*name] = {has("Gateway"), integer_of(endpoint->find("GwPriority")).value_or(0),
                    has("IPv6Gateway")};
  }
  std::ranges::stable_sort(addresses, std::greater<>(),
                           [&ranks](const NetworkAddress& each) { return ranks.at(each.network); });
  return addresses;
}

}  // namespace

std::vector<std::string> read_web_names(const std::string& label) {
  std::vector<std::string> names;
  std::set<std::string> known;
  std::istringstream words(label);
  for (std::string word; std::getline(words, word, ',');) {
    const auto name = web_name(word);
    if (name && known.insert(*name).second) names.push_back(*name);
  }
  return names;
}

Result<void> check_ingress_labels(const json& body) {
  const json* labels = find_member(body, "Labels");
  if (labels == nullptr || !labels->is_object()) return {};
  std::istringstream words(find_text(*labels, web_label));
  for (std::string word; std::getline(words, word, ',');) {
    const auto name = web_name(word);
    if (name && name->ends_with("*/"))
      return wrong_label(web_label, "without that *, because a path includes everything below it",
                         word);
    // Other proxies have a label that is switched on so.
    if (word.find_first_not_of(blanks) == word.npos || (name && name != "true/")) continue;
    return wrong_label(web_label, "names such as shop.example.org,example.org/shop", word);
  }
  const auto options = read_route_options(labels_in(*labels));
  if (!options) return options.error();
  const std::vector<std::string> routes = read_web_names(find_text(*labels, web_label));
  for (const std::string& route : routes) {
    if (options->strips_prefix && path_depth(route) > deepest_prefix)
      return wrong_label(web_label, "paths of up to 8 parts, as they are to be stripped", route);
  }
  for (const auto& [route, own_port] : options->ports) {
    if (!std::ranges::contains(routes, route))
      return wrong_label(web_port_label, "about the routes in dockherd.http",
                         route.substr(0, route.size() - 1));
  }
  const std::string port = find_text(*labels, web_port_label);
  if (!port.empty() && options->ports.empty() && !parse_port(port)) {
    return wrong_label(web_port_label, "a port from 1 to 65535", port);
  }
  const std::string expose = find_text(*labels, expose_label);
  if (!expose.empty() && expose != "public" && expose != "private")
    return wrong_label(expose_label, "public or private", expose);
  const std::string client = find_text(*labels, client_address_label);
  if (!client.empty() && client != "gateway")
    return wrong_label(client_address_label, "gateway, or left out", client);
  const std::string proxy = find_text(*labels, proxy_label);
  for (const char* known : {"", "v1", "v2", "1", "2", "true", "false"}) {
    if (proxy == known) return {};
  }
  return wrong_label(proxy_label, "v1 or v2", proxy);
}

std::optional<std::string> web_name(std::string_view text) {
  const std::size_t begin = text.find_first_not_of(blanks);
  if (begin == text.npos) return std::nullopt;
  text = text.substr(begin, text.find_last_not_of(blanks) - begin + 1);
  const std::size_t slash = std::min(text.find('/'), text.size());
  // A wildcard stands for the names in a domain, as in certificates: "*.org" is none.
  const bool has_star = is_wildcard(text) && text.find('.', 2) < slash;
  std::string name(text.substr(0, slash).substr(has_star ? 2 : 0));
  for (char& letter : name) {
    if (letter >= 'A' && letter <= 'Z') letter = static_cast<char>(letter - 'A' + 'a');
    const bool is_plain = (letter >= 'a' && letter <= 'z') || (letter >= '0' && letter <= '9');
    if (!is_plain && letter != '-' && letter != '.' && letter != '_') return std::nullopt;
  }
  if (name.size() > 1 && name.ends_with('.') && !name.ends_with("..")) name.pop_back();
  if (has_star) name.insert(0, "*.");
  name += text.substr(slash);
  while (name.ends_with('/')) name.pop_back();
  name += '/';
  const bool is_path = std::ranges::all_of(name, [](char letter) {
    return letter > ' ' && letter < 0x7f && forbidden.find(letter) == forbidden.npos;
  });
  if (!is_path || name == "/" || name.size() > longest_web_name) return std::nullopt;
  return name;
}

std::optional<ServedContainer> read_served(const docker_client::ContainerSummary& container) {
  if (container.state != "running") return std::nullopt;
  ServedContainer served;
  // A container that was created at a daemon may have any labels. A mistyped one must not expose
  // it.
  if (auto options = read_route_options(container.labels)) {
    served.web = read_web_names(label_of(container, web_label));
    if (options->strips_prefix)
      std::erase_if(served.web,
                    [](const auto& route) { return path_depth(route) > deepest_prefix; });
    if (!served.web.empty()) served.options = *std::move(options);
  }
  const auto entry = ObjectText::sliced(container.raw);
  if (!entry) return std::nullopt;
  std::vector<std::uint16_t> exposed;
  read_ports(entry->find("Ports"), served.ports, exposed);
  const std::string asked = label_of(container, asked_label);
  if (asked.find("served") != asked.npos) {
    const json known = json_or_null(asked);
    if (const json& ports = member_at(known, {"served"}); ports.is_object())
      read_herds_ports(ports, served.ports);
  }
  const std::string name = container.names.empty() ? "" : container.names.front();
  const std::string task = label_of(container, swarm_task_label);
  if (is_service_task(name, task))
    read_service_ports(label_of(container, service_ports_label), served.ports);
  if (served.ports.empty() && served.web.empty()) return std::nullopt;
  std::sort(served.ports.begin(), served.ports.end());
  served.ports.erase(std::unique(served.ports.begin(), served.ports.end()), served.ports.end());
  served.id = container.id;
  served.owner = label_of(container, trust::owner_label);
  served.created = container.created;
  if (!exposed.empty()) served.web_port = *std::min_element(exposed.begin(), exposed.end());
  const std::string ports = label_of(container, web_port_label);
  served.web_port = parse_port(trimmed(halves_of(ports, ',').first)).value_or(served.web_port);
  served.addresses = read_addresses(entry->find("NetworkSettings"));
  const std::string_view status = entry->find("Status");
  served.is_ready =
      status.find("(unhealthy)") == status.npos && status.find("(health: starting)") == status.npos;
  if (is_leaving(name, container.id) || is_starting_task(name, task)) served.is_ready = false;
  const std::string expose = label_of(container, expose_label);
  if (!expose.empty() && expose != "public") served.exposure = Exposure::all_private;
  served.proxy = proxy_version(label_of(container, proxy_label));
  served.sees_gateways = label_of(container, client_address_label) == "gateway";
  return served;
}

}  // namespace dockherd::model
