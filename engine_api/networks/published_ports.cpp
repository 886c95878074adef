#include "engine_api/networks/published_ports.hpp"

#include <string>
#include <utility>

#include "base/address.hpp"
#include "engine_api/networks/asked.hpp"

namespace dockherd::engine_api {

namespace {

/// What a published port is without a host's address: {"HostIp":"","HostPort":"80"}.
bool is_for_all_addresses(const json& binding) {
  const std::string address = find_text(binding, "HostIp");
  return binding.is_object() && (address.empty() || address == "0.0.0.0");
}

bool is_open(const json& binding) {
  const std::string port = find_text(binding, "HostPort");
  return is_for_all_addresses(binding) && (port.empty() || port == "0");
}

/// The network that a container is created on has no ports of its own.
bool has_ports(const json& host_config) {
  const std::string mode = find_text(host_config, "NetworkMode");
  return mode != "host" && mode != "none" && !mode.starts_with("container:");
}

bool publishes_all(const json& host_config) {
  return member_at(host_config, {"PublishAllPorts"}) == true;
}

/// Notes the ports as they were asked for. A second change does not overwrite that.
void remember_ports(json& body, const json& host_config) {
  const json* labels = object_in(&body, "Labels");
  if (asked_in(labels).contains("ports")) return;
  remember_asked(body, "ports", member_at(host_config, {"PortBindings"}));
}

/// Publishes on a port to be chosen what is exposed and has no port yet.
void publish_exposed(json& bindings, const json* exposed) {
  if (exposed == nullptr || !exposed->is_object()) return;
  for (const auto& [port, nothing] : exposed->items()) {
    json& list = bindings[port];
    if (!list.is_array() || list.empty()) list = json::array({{{"HostIp", ""}, {"HostPort", ""}}});
  }
}

}  // namespace

bool leaves_ports_open(const json& body) {
  const json* host_config = object_in(&body, "HostConfig");
  if (host_config == nullptr || !has_ports(*host_config)) return false;
  if (publishes_all(*host_config)) return true;
  const json* bindings = object_in(host_config, "PortBindings");
  if (bindings == nullptr) return false;
  for (const auto& [port, list] : bindings->items()) {
    if (!list.is_array()) continue;  // Such a port is not published.
    for (const json& binding : list)
      if (is_open(binding)) return true;
  }
  return false;
}

void choose_ports(json& body, const json& exposed, const ChoosePort& choose) {
  if (!leaves_ports_open(body)) return;
  json& host_config = made_object(body, "HostConfig");
  remember_ports(body, host_config);
  json& bindings = made_object(host_config, "PortBindings");
  if (publishes_all(host_config)) {
    remember_asked(body, "all_ports", true);
    *find_member(host_config, "PublishAllPorts") = false;
    publish_exposed(bindings, object_in(&body, "ExposedPorts"));
    publish_exposed(bindings, &exposed);
    const json named = bindings;
    publish_exposed(bindings, &named);
  }
  json all_chosen = json::array();
  for (auto& [port, list] : bindings.items()) {
    if (!list.is_array()) continue;
    for (json& binding : list) {
      if (!is_open(binding)) continue;
      const auto chosen = choose(port.ends_with("/udp"));
      json& host_port = member_of(binding, "HostPort");
      if (!chosen) continue;  // Then the daemon does.
      host_port = std::to_string(*chosen);
      all_chosen.push_back(*chosen);
    }
  }
  remember_asked(body, "chosen", std::move(all_chosen));
}

std::vector<std::uint16_t> chosen_ports(const std::string& label) {
  std::vector<std::uint16_t> ports;
  if (label.find("chosen") == label.npos) return ports;
  const json labels{{asked_label, label}};
  const json asked = asked_in(&labels);
  const json* chosen = find_member(asked, "chosen");
  if (chosen == nullptr || !chosen->is_array()) return ports;
  for (const json& port : *chosen) {
    if (port.is_number_unsigned() && port <= 65'535) ports.push_back(port.get<std::uint16_t>());
  }
  return ports;
}

void serve_ports(json& body) {
  json* host_config = object_in(&body, "HostConfig");
  json* bindings = object_in(host_config, "PortBindings");
  if (bindings == nullptr || !has_ports(*host_config)) return;
  const json before = *bindings;
  json served = json::object();
  for (const auto& [port, list] : before.items()) {
    const bool is_one = list.is_array() && list.size() == 1 && is_for_all_addresses(list.front());
    const std::string host_port = is_one ? find_text(list.front(), "HostPort") : "";
    const std::string name = port.find('/') == port.npos ? port + "/tcp" : port;
    if (!name.ends_with("/tcp") || !parse_port(host_port)) continue;
    served[name] = host_port;
  }
  if (served.empty()) return;
  remember_ports(body, *host_config);
  for (const auto& [name, host_port] : served.items()) {
    bindings->erase(name);
    bindings->erase(name.substr(0, name.find('/')));
    made_object(body, "ExposedPorts")[name] = json::object();
  }
  remember_asked(body, "served", std::move(served));
}

}  // namespace dockherd::engine_api
