#include "compose/translation/compose_networks.hpp"

#include <algorithm>

#include "base/network_names.hpp"
#include "base/split.hpp"
#include "model/service_extensions.hpp"

namespace dockherd::compose {

namespace {

constexpr std::int64_t last_port = 65'535, most_ports = 2'000;

bool is_herd_wide(const ServiceDraft& draft, const std::string& name, const json& network) {
  if (const auto known = draft.facts.networks.find(name); known != draft.facts.networks.end())
    return known->second;
  const std::string driver = find_text(network, "driver");
  return draft.facts.links_networks &&
         (driver.empty() || driver == "bridge" || driver == "overlay");
}

bool has_fixed_address(const json& attachment) {
  return attachment.contains("ipv4_address") || attachment.contains("ipv6_address");
}

/// With those that other services call it by in their `links`.
json aliases_of(const ServiceDraft& draft, const json& attachment) {
  std::set<std::string> aliases{draft.key};
  if (!draft.is_global()) aliases.insert(draft.key + "-{{.Task.Slot}}");
  for (const char* key : {"container_name", "hostname"})
    if (draft.service().contains(key)) aliases.insert(find_text(draft.service(), key));
  for (const std::string& alias : strings_in(member_at(attachment, {"aliases"})))
    aliases.insert(alias);
  for (const json& other : draft.model["services"]) {
    for (const std::string& link : strings_in(member_at(other, {"links"}))) {
      if (const auto [linked, alias] = halves_of(link, ':', draft.key); linked == draft.key)
        aliases.emplace(alias);
    }
  }
  return aliases;
}

void draft_endpoint(ServiceDraft& draft, const std::string& name, const json& attachment) {
  json endpoint, addresses;
  copy_keys(attachment, addresses,
            {{"ipv4_address", "IPv4Address"},
             {"ipv6_address", "IPv6Address"},
             {"link_local_ips", "LinkLocalIPs"}});
  if (!addresses.is_null()) endpoint["IPAMConfig"] = addresses;
  copy_keys(attachment, endpoint, {{"mac_address", "MacAddress"}, {"gw_priority", "GwPriority"}});
  copy_keys(draft.service(), endpoint, {{"external_links", "Links"}});
  if (!endpoint.is_null()) draft.extension["NetworkingConfig"]["EndpointsConfig"][name] = endpoint;
}

/// Returns whether one of them is herd-wide.
bool draft_attachments(ServiceDraft& draft) {
  const json& attachments = member_at(draft.service(), {"networks"});
  std::vector<std::string> keys;
  for (const auto& [key, attachment] : attachments.items()) keys.push_back(key);
  std::ranges::stable_sort(keys, std::greater<>(), [&attachments](const std::string& key) {
    return amount_at(attachments, {key, "priority"});
  });
  bool has_herd_wide = false;
  for (const std::string& key : keys) {
    const json &attachment = attachments[key], &network = member_at(draft.model, {"networks", key});
    const std::string name = draft.names.of(key, network);
    json& added = draft.task()["Networks"].emplace_back(json{{"Target", name}});
    if (is_predefined_network(name)) continue;
    added["Aliases"] = aliases_of(draft, attachment);
    if (attachment.contains("driver_opts"))
      added["DriverOpts"] = texts_in(attachment["driver_opts"]);
    if (attachment.contains("interface_name"))
      added["DriverOpts"]["com.docker.network.endpoint.ifname"] = attachment["interface_name"];
    draft_endpoint(draft, name, attachment);
    const bool spans = is_herd_wide(draft, name, network);
    has_herd_wide = has_herd_wide || spans;
    if (!spans) draft.ties.insert(name);
    // A virtual IP could be one that the file gives to a container, and hides the asker's address.
    const auto is_fixed_in_it = [&key](const json& other) {
      return has_fixed_address(member_at(other, {"networks", key}));
    };
    if (std::ranges::any_of(draft.model["services"], is_fixed_in_it))
      draft.spec["EndpointSpec"]["Mode"] = "dnsrr";
  }
  return has_herd_wide;
}

Result<void> draft_port(ServiceDraft& draft, const json& port, bool has_ingress) {
  const std::int64_t target = std::int64_t(amount_at(port, {"target"}));
  if (target < 1 || target > last_port)
    return draft.refusal("ports", " must each have a target from 1 to 65535");
  const std::string protocol = find_text(port, "protocol"),
                    published = find_text(port, "published"), address = find_text(port, "host_ip");
  const bool is_range = published.find('-') != published.npos;
  if (is_range || !(address.empty() || address == "0.0.0.0" || address == "::")) {
    const std::string name = std::to_string(target) + "/" + protocol;
    draft.extension["ExposedPorts"][name] = json::object();
    draft.extension["HostConfig"]["PortBindings"][name].push_back(
        {{"HostIp", address}, {"HostPort", published}});
    return {};
  }
  if (!published.empty() && digits_of(published) < 0)
    return draft.refusal("ports",
                         " must each be published at a number, got " + quote_json(published));
  const bool is_ingress = has_ingress && port["mode"] == "ingress" && protocol != "sctp";
  const json added{{"Protocol", protocol},
                   {"TargetPort", target},
                   {"PublishedPort", std::max<std::int64_t>(digits_of(published), 0)},
                   {"PublishMode", is_ingress ? "ingress" : "host"}};
  json& all = draft.spec["EndpointSpec"]["Ports"];
  if (!std::ranges::contains(all, added)) all.push_back(added);
  return {};
}

Result<void> draft_exposed(ServiceDraft& draft) {
  std::int64_t count = 0;
  for (const std::string& text : strings_in(member_at(draft.service(), {"expose"}))) {
    const auto [ports, protocol] = halves_of(text, '/', "tcp");
    // Some files have "8080:80" here, which Docker takes for the port after the colon.
    const std::string_view range = ports.substr(ports.rfind(':') + 1);
    const auto [first, last] = halves_of(range, '-', range);
    if (digits_of(first) < 1 || digits_of(last) < digits_of(first) || digits_of(last) > last_port)
      return draft.refusal(
          "expose", " must have ports such as 80, 53/udp or 9000-9002, got " + quote_json(text));
    // They are only a note for those who inspect it, so a long range need not be whole.
    for (std::int64_t port = digits_of(first); port <= digits_of(last) && ++count <= most_ports;
         ++port)
      draft.extension["ExposedPorts"][std::to_string(port).append("/").append(protocol)] =
          json::object();
  }
  return {};
}

void draft_resolver(ServiceDraft& draft) {
  copy_keys(draft.service(), draft.container()["DNSConfig"],
            {{"dns", "Nameservers"}, {"dns_search", "Search"}, {"dns_opt", "Options"}});
  for (const std::string& entry : strings_in(member_at(draft.service(), {"extra_hosts"}))) {
    const auto [name, address] = halves_of(entry, '=');
    draft.container()["Hosts"].push_back(std::string(address).append(" ").append(name));
  }
}

bool is_as_asked(const json& network, const json& body) {
  const json& pools = member_at(network, {"IPAM", "Config"});
  for (const json& asked : member_at(body, {"IPAM", "Config"})) {
    const auto is_it = [&asked](const json& pool) {
      return find_text(pool, "Subnet") == find_text(asked, "Subnet");
    };
    if (asked.contains("Subnet") && std::ranges::none_of(pools, is_it)) return false;
  }
  return (member_at(network, {"Internal"}) == true) == (member_at(body, {"Internal"}) == true) &&
         (member_at(network, {"EnableIPv6"}) == true || member_at(body, {"EnableIPv6"}) != true);
}

}  // namespace

Result<void> check_network_is_as_asked(const json& inspection, const json& body) {
  if (inspection.is_null() || is_as_asked(inspection, body)) return {};
  return Error(errc::declined, "the network " + find_text(body, "Name") +
                                   " has other settings than the file, and a network cannot be "
                                   "changed: give it another name, or run \"dockherd down\" first");
}

json network_body(const ProjectNames& names, const std::string& key, const json& network) {
  json body{{"Name", names.of(key, network)},
            {"CheckDuplicate", true},
            {"Driver", "bridge"},
            {"Labels", names.labels(member_at(network, {"labels"}))}};
  copy_keys(network, body,
            {{"driver", "Driver"},
             {"internal", "Internal"},
             {"enable_ipv4", "EnableIPv4"},
             {"enable_ipv6", "EnableIPv6"}});
  if (network.contains("driver_opts")) body["Options"] = texts_in(network["driver_opts"]);
  if (body["Driver"] == "overlay") body["Driver"] = "bridge";
  const json& ipam = member_at(network, {"ipam"});
  if (ipam.empty()) return body;
  copy_keys(ipam, made_object(body, "IPAM"), {{"driver", "Driver"}});
  if (ipam.contains("options")) body["IPAM"]["Options"] = texts_in(ipam["options"]);
  for (const json& pool : member_at(ipam, {"config"}))
    copy_keys(pool, body["IPAM"]["Config"].emplace_back(json::object()),
              {{"subnet", "Subnet"},
               {"ip_range", "IPRange"},
               {"gateway", "Gateway"},
               {"aux_addresses", "AuxiliaryAddresses"}});
  return body;
}

Result<void> draft_networks(ServiceDraft& draft) {
  const json& service = draft.service();
  const std::string mode = find_text(service, "network_mode");
  const bool has_herd_wide = draft_attachments(draft);
  const bool is_shared = mode.find(':') != mode.npos;
  if (is_shared) {
    draft.extension["HostConfig"]["NetworkMode"] =
        mode.starts_with(model::service_mode_prefix)
            ? "service:" + draft.names.of(mode.substr(model::service_mode_prefix.size()))
            : mode;
  } else if (!mode.empty()) {
    draft.task()["Networks"].push_back({{"Target", mode == "default" ? "bridge" : mode}});
  }
  copy_keys(member_at(service, {"deploy"}), draft.spec["EndpointSpec"],
            {{"endpoint_mode", "Mode"}});
  copy_keys(service, draft.extension, {{"mac_address", "MacAddress"}});
  draft_resolver(draft);
  if (is_shared && !member_at(service, {"ports"}).empty())
    return draft.refusal("ports", " must be those of the service whose network it shares");
  if (is_shared) return {};
  if (mode == "host" || mode == "none") {
    if (service.contains("ports")) draft.remark("ports have no effect with network_mode: " + mode);
    return {};
  }
  if (std::ssize(member_at(service, {"ports"})) > most_ports)
    return draft.refusal("ports", " must be up to 2,000: for more use network_mode: host");
  for (const json& port : member_at(service, {"ports"})) {
    if (auto added = draft_port(draft, port, has_herd_wide && draft.facts.serves_ports); !added)
      return added;
  }
  return draft_exposed(draft);
}

}  // namespace dockherd::compose
