#include "agent/proxy/proxy_messages.hpp"

#include "base/json_structs.hpp"
#include "base/large_json.hpp"

namespace nlohmann {

/// Nothing is null.
template <typename Value>
struct adl_serializer<std::optional<Value>> {
  static void to_json(json& text, const std::optional<Value>& value) {
    text = value ? json(*value) : json();
  }
  static void from_json(const json& text, std::optional<Value>& value) {
    value = text.is_null() ? std::nullopt : std::optional(text.get<Value>());
  }
};

}  // namespace nlohmann

namespace dockherd {

DOCKHERD_JSON_STRUCT(HostPort, host, port)

}  // namespace dockherd

namespace dockherd::model {

DOCKHERD_JSON_STRUCT(RouteOptions, is_http2, strips_prefix, is_sticky, retries, redirect,
                     certificate, allowed, auth, redirect_to)

}  // namespace dockherd::model

namespace dockherd::agent {

void to_json(json& value, const ProxySettings& settings) {
  value = {{"network_socket", settings.network_socket},
           {"entry_port", settings.ingress_port},
           {"certificates", settings.certificates}};
}

void from_json(const json& value, ProxySettings& settings) {
  read_member(value, "network_socket", settings.network_socket);
  read_member(value, "entry_port", settings.ingress_port);
  read_member(value, "certificates", settings.certificates);
}

DOCKHERD_JSON_STRUCT(NamedNetwork, id, name, vni, gateway, subnet)
DOCKHERD_JSON_STRUCT(NameAsker, has_hosts_servers, links, redirected_server, is_forwarded, gateway,
                     address, addresses, dependencies)
DOCKHERD_JSON_STRUCT(LinkedNetwork, vni, name, gateway)
DOCKHERD_JSON_STRUCT(Endpoint, container, vni, names, address, address6, is_unhealthy,
                     virtual_address, former_addresses, project)
DOCKHERD_JSON_STRUCT(NetworksNotice, all, networks, endpoints)
DOCKHERD_JSON_STRUCT(HostNames, hostname, is_away, is_gone, all)
DOCKHERD_JSON_STRUCT(IngressTarget, container, address, port, proxy, is_http2)
DOCKHERD_JSON_STRUCT(RouteCount, by_status, open, response_ms)
DOCKHERD_JSON_STRUCT(WebTables, numbers, maps, servers)
DOCKHERD_JSON_STRUCT(WebState, frontends, backends, tables, certificates)
DOCKHERD_JSON_STRUCT(IngressPort, port, is_udp)
DOCKHERD_JSON_STRUCT(LocalTarget, published, target, by_daemon)
DOCKHERD_JSON_STRUCT(IngressPlan, ports, web, own_web, private_ports, private_web, inside,
                     out_of_sight, options, uncertified, private_names, is_https_taken, passes,
                     challenges, thumbprint, trusted_proxies, has_access_log, local_targets,
                     gateways, logins, maintenance, expected, may_lack_records, is_available)
DOCKHERD_JSON_STRUCT(RelayState, templates, ports_processes, web_processes, port_map, routes,
                     datagram_ports)

inline void to_json(json& text, const NamesUpdate& update) {
  text = {{"is_first", update.is_first}, {"networks", update.networks},
          {"askers", update.askers},     {"waits_for_rules", update.waits_for_rules},
          {"declared", update.declared}, {"hosts", json::object()}};
  for (const auto& [id, names] : update.hosts) text["hosts"][id.hex()] = names;
}

inline void from_json(const json& text, NamesUpdate& update) {
  update.is_first = member_at(text, {"is_first"}) == true;
  update.waits_for_rules = member_at(text, {"waits_for_rules"}) == true;
  member_at(text, {"networks"}).get_to(update.networks);
  member_at(text, {"askers"}).get_to(update.askers);
  member_at(text, {"declared"}).get_to(update.declared);
  for (const auto& [key, names] : text.at("hosts").get<std::map<std::string, HostNames>>()) {
    if (const auto id = NodeId::from_hex(key)) update.hosts[*id] = names;
  }
}

DOCKHERD_JSON_STRUCT(ProxyRequest, settings, names, plan, memory, recalls, certificates, counts)
DOCKHERD_JSON_STRUCT(ProxyAnswer, gateways, failure, memory, counts)
DOCKHERD_JSON_STRUCT(ProxyState, told, relay)

namespace {

template <typename Message>
Result<Message> proxy_message_in(std::string_view text) {
  const auto document = parse_large_json(text, longest_proxy_message);
  if (!document) return document.error();
  return struct_from<Message>(*document, "a message of the proxy");
}

}  // namespace

std::string encode_proxy_request(const ProxyRequest& request) {
  return dump_json(request) + "\n";
}

Result<ProxyRequest> decode_proxy_request(std::string_view line) {
  return proxy_message_in<ProxyRequest>(line);
}

std::string encode_proxy_answer(const ProxyAnswer& answer) {
  return dump_json(answer) + "\n";
}

Result<ProxyAnswer> decode_proxy_answer(std::string_view line) {
  return proxy_message_in<ProxyAnswer>(line);
}

std::string encode_proxy_state(const ProxyState& state) {
  return dump_json(state);
}

Result<ProxyState> decode_proxy_state(std::string_view text) {
  return proxy_message_in<ProxyState>(text);
}

}  // namespace dockherd::agent
