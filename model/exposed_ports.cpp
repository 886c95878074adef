#include "model/exposed_ports.hpp"

#include <algorithm>

#include "base/address.hpp"
#include "base/json_path.hpp"
#include "docker_client/docker_codec.hpp"
#include "model/served_container.hpp"
#include "trust/users.hpp"

namespace dockherd::model {

namespace {

std::optional<ServedContainer> served_by(const json& entry) {
  const auto summaries = docker_client::decode_container_list(dump_json(json::array({entry})));
  return summaries && summaries->size() == 1 ? read_served(summaries->front()) : std::nullopt;
}

std::vector<ExposedPort> ports_of(const json& entry, const json& node) {
  ExposedPort base;
  const json& names = member_at(entry, {"Names"});
  base.container =
      names.is_array() && !names.empty() && names[0].is_string() ? names[0].get<std::string>() : "";
  base.container.erase(0, base.container.rfind('/') + 1);
  base.host = find_text(entry, "dockerInstance");
  base.owner = text_at(entry, {"Labels", trust::owner_label});
  std::vector<ExposedPort> all;
  const auto add = [&all, &base](std::string port, std::int64_t own) -> ExposedPort& {
    ExposedPort& added = all.emplace_back(base);
    added.port = std::move(port);
    added.container_port = own;
    return added;
  };
  for (const json& port : member_at(entry, {"Ports"})) {
    const std::string address = find_text(port, "IP");
    if (amount_at(port, {"PublicPort"}) != 0 && !is_every_address(address))
      add(dump_json(port["PublicPort"]) + "/" + find_text(port, "Type"),
          static_cast<std::int64_t>(amount_at(port, {"PrivatePort"})))
          .only_at = address;
  }
  const auto served = served_by(entry);
  if (!served) return all;
  // Older agents do not know the label.
  base.is_private = served->exposure != Exposure::everybody && node.contains("serves_ports");
  for (const PublishedPort& port : served->ports)
    add(std::to_string(port.host) + (port.is_udp ? "/udp" : "/tcp"), port.container).is_private |=
        member_at(node, {"expose"}) == "private";
  for (const std::string& name : served->web)
    add((name.starts_with('/') ? "http://*" : "http://") + name.substr(0, name.size() - 1),
        served->web_port);
  return all;
}

}  // namespace

HostAddresses addresses_in(const json& nodes) {
  HostAddresses addresses;
  for (const json& node : nodes) {
    const auto address = parse_host_port(find_text(node, "address"), 0);
    std::string endpoint = find_text(node, "endpoint");
    if (endpoint.starts_with("tcp://")) endpoint.erase(0, 6);
    const auto mailbox = parse_host_port(endpoint, 0);
    std::string& known = addresses[find_text(node, "hostname")];
    if (address) known = address->host;
    if (!known.empty() && !is_loopback(known)) continue;
    if (mailbox) known = mailbox->host;
    if (const std::string own = find_text(node, "host_address"); !own.empty()) known = own;
  }
  return addresses;
}

std::string ExposedPort::reach() const {
  if (!only_at.empty()) return only_at + " only";
  return is_private ? "its host; others privately" : "all hosts";
}

std::vector<ExposedPort> exposed_ports(const json& nodes, const json& containers) {
  HostAddresses addresses = addresses_in(nodes);
  std::vector<ExposedPort> all;
  for (const json& entry : containers) {
    const auto node = std::ranges::find_if(nodes, [&entry](const json& each) {
      return member_at(each, {"hostname"}) == member_at(entry, {"dockerInstance"});
    });
    for (ExposedPort& port : ports_of(entry, node == nodes.end() ? json() : *node))
      all.push_back(std::move(port));
  }
  for (ExposedPort& port : all) {
    if (is_public_address(port.only_at)) port.public_addresses.push_back(port.only_at);
    for (const json& node : nodes) {
      const std::string host = find_text(node, "hostname");
      // Older agents do not say whether they serve other hosts' ports.
      const bool serves_others =
          member_at(node, {node.contains("serves_ports") ? "serves_ports" : "links_networks"}) ==
          true;
      const bool serves =
          host == port.host ? port.only_at.empty() : serves_others && port.is_of_all_hosts();
      if (serves && is_public_address(addresses[host]))
        port.public_addresses.push_back(addresses[host]);
    }
  }
  std::ranges::stable_sort(all, {}, [](const ExposedPort& each) {
    const bool is_name = each.port.starts_with("http");
    return std::tuple(is_name, is_name ? 0 : std::stoi(each.port), each.port, each.container);
  });
  return all;
}

std::string_view database_at(std::int64_t port) {
  constexpr std::pair<std::int64_t, std::string_view> databases[] = {
      {1433, "SQL Server"}, {1521, "Oracle"},        {2379, "etcd"},       {3306, "MySQL"},
      {5432, "PostgreSQL"}, {5984, "CouchDB"},       {6379, "Redis"},      {8086, "InfluxDB"},
      {9042, "Cassandra"},  {9200, "Elasticsearch"}, {11211, "Memcached"}, {26257, "CockroachDB"},
      {27017, "MongoDB"}};
  const auto* found =
      std::ranges::find(databases, port, &std::pair<std::int64_t, std::string_view>::first);
  return found == std::end(databases) ? "" : found->second;
}

}  // namespace dockherd::model
