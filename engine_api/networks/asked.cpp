#include "engine_api/networks/asked.hpp"

#include <algorithm>
#include <utility>

#include "base/address.hpp"
#include "base/object_text.hpp"

namespace dockherd::engine_api {

namespace {

/// Puts the strings of the list before those of `into`, each once.
void add_before(json& into, const json& list) {
  json all = list.is_array() ? list : json::array();
  if (into.is_array()) {
    for (const json& each : into)
      if (!std::ranges::contains(all, each)) all.push_back(each);
  }
  into = std::move(all);
}

/// The members of a HostConfig that may be changed, by their key in the label, with their value
/// where nothing was asked for.
struct KeptMember {
  const char* key;
  const char* member;
  const char* otherwise;
};
constexpr KeptMember kept_members[] = {
    {"dns", "Dns", "[]"},
    {"dns_options", "DnsOptions", "[]"},
    {"dns_search", "DnsSearch", "[]"},
    {"ports", "PortBindings", "{}"},
    {"all_ports", "PublishAllPorts", "false"},
};

/// Ports that the herd publishes are shown as if the daemon did.
void show_served(const json& served, json& ports) {
  if (!ports.is_object()) ports = json::object();
  for (const auto& [port, host_port] : served.items()) {
    ports[port] = json::array({{{"HostIp", "0.0.0.0"}, {"HostPort", host_port}}});
  }
}

void show_settings(const json& asked, ObjectText& inspection) {
  const json* aliases = object_in(&asked, "aliases");
  const json* served = object_in(&asked, "served");
  auto settings = ObjectText::sliced(inspection.find("NetworkSettings"));
  if (!settings || (aliases == nullptr && served == nullptr)) return;
  auto networks = parse_json(settings->find("Networks"));
  if (aliases != nullptr && networks && networks->is_object()) {
    for (const auto& [network, names] : aliases->items()) {
      json* endpoint = named_in(&*networks, network);
      if (endpoint != nullptr) add_before((*endpoint)["Aliases"], names);
    }
    settings->set("Networks", dump_json(*networks));
  }
  auto ports = parse_json(settings->find("Ports"));
  if (served != nullptr && ports) {
    show_served(*served, *ports);
    settings->set("Ports", dump_json(*ports));
  }
  const std::string whole = settings->text();
  inspection.set("NetworkSettings", whole);
}

/// The port's entry in a list: {"PrivatePort":25,"Type":"tcp"}, with a host's port when it is
/// published.
json listed_port(const std::string& name, const json& host_port) {
  json port{{"PrivatePort", parse_port(name.substr(0, name.find('/'))).value_or(0)},
            {"Type", "tcp"}};
  if (!host_port.is_string()) return port;
  port["IP"] = "0.0.0.0";
  port["PublicPort"] = parse_port(host_port.get<std::string>()).value_or(0);
  return port;
}

}  // namespace

json* object_in(json* outer, std::string_view key) {
  json* found = outer == nullptr ? nullptr : find_member(*outer, key);
  return found != nullptr && found->is_object() ? found : nullptr;
}

const json* object_in(const json* outer, std::string_view key) {
  return object_in(const_cast<json*>(outer), key);
}

json* named_in(json* outer, const std::string& name) {
  if (outer == nullptr || !outer->contains(name)) return nullptr;
  json& found = (*outer)[name];
  return found.is_object() ? &found : nullptr;
}

json* endpoints_of(json& body) {
  return object_in(object_in(&body, "NetworkingConfig"), "EndpointsConfig");
}

json asked_in(const json* labels) {
  const json* text = labels == nullptr ? nullptr : find_member(*labels, asked_label);
  if (text == nullptr || !text->is_string()) return json::object();
  const auto asked = parse_json(text->get<std::string>());
  return asked && asked->is_object() ? *asked : json::object();
}

void remember_asked(json& body, std::string_view key, json value) {
  json& labels = made_object(body, "Labels");
  json asked = asked_in(&labels);
  asked[std::string(key)] = std::move(value);
  labels[std::string(asked_label)] = dump_json(asked);
}

void restore_asked(json& body) {
  json* labels = object_in(&body, "Labels");
  const json asked = asked_in(labels);
  if (asked.empty()) return;
  labels->erase(std::string(asked_label));
  if (json* host_config = object_in(&body, "HostConfig")) {
    for (const KeptMember& kept : kept_members) {
      const json* before = find_member(asked, kept.key);
      if (before == nullptr) continue;
      member_of(*host_config, kept.member) = *before;
    }
  }
  json* endpoints = endpoints_of(body);
  const json* aliases = object_in(&asked, "aliases");
  if (endpoints == nullptr || aliases == nullptr) return;
  for (const auto& [network, names] : aliases->items()) {
    json* endpoint = named_in(endpoints, network);
    if (endpoint != nullptr) add_before(member_of(*endpoint, "Aliases"), names);
  }
}

void remember_for_successors(json& body, const std::string& platform) {
  json by_network = json::object();
  if (const json* endpoints = endpoints_of(body)) {
    for (const auto& [network, endpoint] : endpoints->items()) {
      if (std::string mac = find_text(endpoint, "MacAddress"); !mac.empty())
        by_network[network] = std::move(mac);
    }
  }
  if (!by_network.empty()) remember_asked(body, "macs", std::move(by_network));
  if (const std::string mac = find_text(body, "MacAddress"); !mac.empty())
    remember_asked(body, "mac", mac);
  if (!platform.empty()) remember_asked(body, "platform", platform);
}

void restore_mac_addresses(json& body) {
  const json asked = asked_in(object_in(&body, "Labels"));
  if (std::string mac = find_text(asked, "mac"); !mac.empty()) body["MacAddress"] = std::move(mac);
  const json* by_network = object_in(&asked, "macs");
  if (by_network == nullptr) return;
  for (const auto& [network, mac] : by_network->items()) {
    // The docker command calls the default network "default".
    json* endpoint = named_in(endpoints_of(body), network == "default" ? "bridge" : network);
    if (endpoint != nullptr) (*endpoint)["MacAddress"] = mac;
  }
}

std::string platform_asked(const json& body) {
  return find_text(asked_in(object_in(&body, "Labels")), "platform");
}

std::string list_entry_as_asked(std::string entry) {
  if (entry.find(asked_label) == entry.npos) return entry;
  auto shown = ObjectText::sliced(entry);
  auto labels = shown ? ObjectText::sliced(shown->find("Labels")) : std::nullopt;
  const auto text = labels ? string_of(labels->find(asked_label)) : std::nullopt;
  if (!text) return entry;
  labels->erase(asked_label);
  shown->set("Labels", labels->text());
  const auto asked = parse_json(*text);
  const json* served = asked ? object_in(&*asked, "served") : nullptr;
  auto ports = parse_json(shown->find("Ports"));
  // Of a container that does not run no ports are listed.
  if (served == nullptr || !ports || !ports->is_array() || ports->empty()) return shown->text();
  for (const auto& [name, host_port] : served->items()) {
    const auto exposed = std::find(ports->begin(), ports->end(), listed_port(name, json()));
    if (exposed != ports->end()) *exposed = listed_port(name, host_port);
  }
  shown->set("Ports", dump_json(*ports));
  return shown->text();
}

std::string inspection_as_asked(std::string_view inspection) {
  auto shown = ObjectText::sliced(inspection);
  auto config = shown ? ObjectText::sliced(shown->find("Config")) : std::nullopt;
  auto labels = config ? ObjectText::sliced(config->find("Labels")) : std::nullopt;
  const auto text = labels ? string_of(labels->find(asked_label)) : std::nullopt;
  const auto asked = text ? parse_json(*text) : Result<json>(json());
  if (!asked || !asked->is_object()) return std::string(inspection);
  labels->erase(asked_label);
  config->set("Labels", labels->text());
  shown->set("Config", config->text());
  if (auto host_config = ObjectText::sliced(shown->find("HostConfig"))) {
    for (const KeptMember& kept : kept_members) {
      const json* before = find_member(*asked, kept.key);
      if (before == nullptr) continue;
      host_config->set(kept.member, before->is_null() ? kept.otherwise : dump_json(*before));
    }
    const std::string whole = host_config->text();
    shown->set("HostConfig", whole);
  }
  show_settings(*asked, *shown);
  return shown->text();
}

}  // namespace dockherd::engine_api
