#include "agent/ingress/served_table.hpp"

#include <algorithm>
#include <set>

#include "agent/network/linked_hosts.hpp"
#include "base/address.hpp"
#include "base/json_reader.hpp"

namespace dockherd::agent {

namespace {

/// Where other hosts reach its containers' published ports.
std::string address_of(const NodeStatus& status) {
  if (!status.link_address.empty()) return status.link_address;
  const auto called_at = parse_host_port(status.called_at(), docker_port);
  const std::string host = called_at ? called_at->host : "";
  return parse_ip(host, IpVersion::four).value_or("");
}

}  // namespace

bool ServedTable::apply(const NodeId& node, const ServedNotice& notice) {
  auto& containers = hosts_[node].containers;
  std::set<std::string> named;
  bool has_changed = false;
  for (const model::ServedContainer& container : notice.containers) {
    named.insert(container.id);
    model::ServedContainer& known = containers[container.id];
    has_changed = has_changed || known != container;
    known = container;
  }
  const auto is_gone = [&](const auto& entry) {
    return notice.all && !named.contains(entry.first);
  };
  has_changed = std::erase_if(containers, is_gone) > 0 || has_changed;
  for (const std::string& id : notice.gone) has_changed = containers.erase(id) > 0 || has_changed;
  return has_changed;
}

ServedNotice ServedTable::snapshot(const NodeId& node) const {
  ServedNotice notice;
  notice.all = true;
  const auto host = hosts_.find(node);
  if (host == hosts_.end()) return notice;
  for (const auto& [id, container] : host->second.containers)
    notice.containers.push_back(container);
  return notice;
}

void ServedTable::update(const NodeTable& nodes, TimePoint now) {
  std::set<std::string> present;
  for (const auto& [id, status] : nodes.nodes()) {
    if (status.daemon_up) present.insert(status.hostname);  // Before that it knows no containers.
    const auto known = hosts_.find(id);
    if (known == hosts_.end()) continue;
    known->second.hostname = status.hostname;
    known->second.address = address_of(status);
    known->second.away_since.reset();
    // Without its daemon, an agent does not know which of its containers still run.
    if (!status.daemon_error.empty()) known->second.away_since = now;
    known->second.succeeded_since.reset();
  }
  for (auto& [id, host] : hosts_) {
    if (nodes.find(id) == nullptr && !host.away_since) host.away_since = now;
    if (host.away_since && !host.succeeded_since && present.contains(host.hostname))
      host.succeeded_since = now;
  }
  std::erase_if(hosts_, [&](const auto& entry) {
    const ServingHost& host = entry.second;
    return (host.away_since && now - *host.away_since > kept_for) ||
           (host.succeeded_since && now - *host.succeeded_since >= LinkedHosts::handed_over_in);
  });
}

std::string ServedTable::memory(const NodeId& self) const {
  json all = json::object();
  for (const auto& [id, host] : hosts_) {
    if (id != self && !host.containers.empty())
      all[id.hex()] = {{"hostname", host.hostname},
                       {"address", host.address},
                       {"served", encode_served(snapshot(id))}};
  }
  return dump_json(all);
}

void ServedTable::recall(const std::string& memory, TimePoint now) {
  const auto all = parse_json(memory);
  if (!all || !all->is_object()) return;
  for (const auto& [key, host] : all->items()) {
    const auto id = NodeId::from_hex(key);
    const auto served = decode_served(find_text(host, "served"));
    if (!id || !served || hosts_.contains(*id)) continue;
    hosts_[*id] = {find_text(host, "hostname"), find_text(host, "address"), now, {}};
    apply(*id, *served);
  }
}

bool ServedTable::has(const std::string& container) const {
  return std::ranges::any_of(hosts_, [&container](const auto& host) {
    return host.second.containers.contains(container);
  });
}

const model::ServedContainer* ServedTable::find(const NodeId& node,
                                                const std::string& container) const {
  const auto host = hosts_.find(node);
  if (host == hosts_.end()) return nullptr;
  const auto found = host->second.containers.find(container);
  return found == host->second.containers.end() ? nullptr : &found->second;
}

bool ServedTable::has_replica_of(const model::ServedContainer& container) const {
  for (const auto& [node, host] : hosts_) {
    if (host.away_since) continue;
    for (const auto& [id, other] : host.containers) {
      if (id != container.id && other.is_ready && other.owner == container.owner &&
          other.web == container.web && (!other.web.empty() || other.ports == container.ports))
        return true;
    }
  }
  return false;
}

bool ServedTable::has_port(std::uint16_t port, bool is_udp) const {
  return std::ranges::any_of(hosts_, [&](const auto& host) {
    return std::ranges::any_of(host.second.containers, [&](const auto& container) {
      const auto& ports = container.second.ports;
      return std::ranges::any_of(ports, [&](const model::PublishedPort& each) {
        return each.host == port && each.is_udp == is_udp;
      });
    });
  });
}

}  // namespace dockherd::agent
