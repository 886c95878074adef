#include "agent/state/node_table.hpp"

#include <algorithm>

#include "agent/state/container_directory.hpp"
#include "base/fnv1a.hpp"
#include "base/hex.hpp"
#include "base/json_fields.hpp"
#include "base/json_path.hpp"
#include "config/node_options.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t max_lost = 256;
constexpr std::size_t most_subnets = 65'536;

}  // namespace

std::string NodeStatus::state() const {
  if (!daemon_up) return "daemon down";
  return schedulable ? "in the pool" : "out of the pool";
}

std::string encode_status(const NodeStatus& status) {
  return dump_json(json{{"hostname", status.hostname},
                        {"address", status.address},
                        {"agents_address", status.agents_address},
                        {"version", status.version},
                        {"in_pool", status.schedulable},
                        {"daemon_up", status.daemon_up},
                        {"daemon_error", status.daemon_error},
                        {"docker_version", status.docker_version},
                        {"docker_api_version", status.docker_api_version},
                        {"insecure", status.insecure},
                        {"relays_builds", status.is_after_0_1},
                        {"knows_exposure", status.knows_exposure},
                        {"runs_services", status.runs_services},
                        {"applies_releases", status.applies_releases},
                        {"knows_route_auth", status.knows_route_auth},
                        {"has_database", status.has_database},
                        {"is_disk_full", status.is_disk_full},
                        {"link_address", status.link_address},
                        {"is_linking", status.is_linking},
                        {"host_address", status.host_address},
                        {"is_undecided", status.availability == Availability::undecided},
                        {"is_unavailable", status.availability == Availability::unavailable},
                        {"public_addresses", status.public_addresses},
                        {"has_address_hook", status.has_address_hook},
                        {"link_key", status.link_key},
                        {"network_mtu", status.network_mtu},
                        {"newest_api_version", status.newest_api_version},
                        {"subnets", status.subnets},
                        {"cpus", status.cpus},
                        {"memory", status.memory_bytes},
                        {"labels", status.labels},
                        {"operating_system", status.facts.operating_system},
                        {"os_type", status.facts.os_type},
                        {"architecture", status.facts.architecture},
                        {"kernel_version", status.facts.kernel_version},
                        {"storage_driver", status.facts.storage_driver}});
}

Result<NodeStatus> decode_status(const std::string& text) {
  const JsonReader reader(parse_json(text));
  NodeStatus status;
  status.hostname = reader.required("hostname", "a host's name");
  reader.read("address", status.address);
  reader.read("agents_address", status.agents_address);
  reader.read("version", status.version);
  status.schedulable = reader.boolean("in_pool") == true;
  reader.read("daemon_up", status.daemon_up);
  reader.read("daemon_error", status.daemon_error);
  reader.read("docker_version", status.docker_version);
  reader.read("docker_api_version", status.docker_api_version);
  reader.read("insecure", status.insecure);
  reader.read("relays_builds", status.is_after_0_1);
  reader.read("knows_exposure", status.knows_exposure);
  reader.read("runs_services", status.runs_services);
  reader.read("applies_releases", status.applies_releases);
  reader.read("knows_route_auth", status.knows_route_auth);
  reader.read("has_database", status.has_database);
  reader.read("is_disk_full", status.is_disk_full);
  reader.read("link_address", status.link_address);
  reader.read("is_linking", status.is_linking);
  reader.read("host_address", status.host_address);
  if (reader.boolean("is_undecided") == true) status.availability = Availability::undecided;
  if (reader.boolean("is_unavailable") == true) status.availability = Availability::unavailable;
  status.public_addresses = reader.strings("public_addresses", config::max_public_addresses);
  reader.read("has_address_hook", status.has_address_hook);
  reader.read("link_key", status.link_key);
  reader.read("network_mtu", status.network_mtu, 0);
  reader.read("newest_api_version", status.newest_api_version);
  status.subnets = reader.strings("subnets", most_subnets);
  reader.read("cpus", status.cpus, 0);
  reader.read("memory", status.memory_bytes, 0);
  status.labels = labels_in(reader.object("labels").whole());
  reader.read("operating_system", status.facts.operating_system);
  reader.read("os_type", status.facts.os_type);
  reader.read("architecture", status.facts.architecture);
  reader.read("kernel_version", status.facts.kernel_version);
  reader.read("storage_driver", status.facts.storage_driver);
  return reader.result(std::move(status));
}

std::string view_sum(std::uint64_t containers, std::string_view status) {
  return hex_of(containers ^ fnv1a(fnv1a_start, status));
}

void NodeTable::put(const NodeId& node, NodeStatus status) {
  if (status.applies_releases) {
    older_hosts_.erase(status.hostname);
  } else if (!status.version.empty()) {  // Otherwise its status has not arrived yet.
    older_hosts_.insert(status.hostname);
  }
  lost_.erase(status.hostname);
  nodes_[node] = std::move(status);
}

void NodeTable::remove(const NodeId& node, const std::optional<std::string>& lost_because,
                       TimePoint now, std::shared_ptr<const ContainerDirectory> containers) {
  const auto it = nodes_.find(node);
  if (it == nodes_.end()) return;
  const std::string hostname = it->second.hostname;
  nodes_.erase(it);
  // A restarted agent is there under its new id before its old one is declared lost.
  if (!lost_because || !named(hostname).empty()) return;
  std::erase_if(lost_, [now](const auto& host) { return now - host.second.since > lost_for; });
  if (lost_.size() >= max_lost) {
    lost_.erase(std::ranges::min_element(
        lost_, [](const auto& a, const auto& b) { return a.second.since < b.second.since; }));
  }
  lost_[hostname] = LostNode{hostname, *lost_because, now, std::move(containers)};
}

const NodeStatus* NodeTable::find(const NodeId& node) const {
  const auto it = nodes_.find(node);
  return it == nodes_.end() ? nullptr : &it->second;
}

NodeStatus* NodeTable::find(const NodeId& node) {
  const auto it = nodes_.find(node);
  return it == nodes_.end() ? nullptr : &it->second;
}

std::vector<NodeId> NodeTable::named(const std::string& hostname) const {
  std::vector<NodeId> found;
  for (const auto& [node, status] : nodes_)
    if (status.hostname == hostname) found.push_back(node);
  return found;
}

bool NodeTable::forget(const std::string& hostname) {
  if (named(hostname).empty()) older_hosts_.erase(hostname);
  const auto host = lost_.find(hostname);
  if (host == lost_.end() || host->second.forgotten) return false;
  host->second.forgotten = true;
  return true;
}

void NodeTable::give_name(const std::string& name) {
  for (auto& [hostname, host] : lost_) {
    const bool had_it = host.containers && !host.containers->named(name).candidates.empty();
    if (had_it) host.given_names.insert(name);
  }
}

std::vector<LostNode> NodeTable::lost(TimePoint now, Forgotten forgotten) const {
  std::vector<LostNode> recent;
  for (const auto& [hostname, lost] : lost_) {
    const bool counts = !lost.forgotten || forgotten == Forgotten::included;
    if (counts && now - lost.since <= lost_for) recent.push_back(lost);
  }
  std::ranges::sort(recent, [](const auto& a, const auto& b) { return a.since < b.since; });
  return recent;
}

std::vector<LostNode> NodeTable::missing(const std::vector<std::string>& listed,
                                         TimePoint now) const {
  std::set<std::string> known;
  for (const auto& [node, status] : nodes_) known.insert(status.hostname);
  for (const LostNode& host : lost(now, Forgotten::included)) known.insert(host.hostname);
  std::vector<LostNode> all = lost(now);
  for (const std::string& hostname : listed) {
    if (!known.contains(hostname))
      all.push_back({hostname, "it is in the herd's list of hosts, and does not answer",
                     TimePoint::min(), nullptr});
  }
  return all;
}

std::optional<LostNode> NodeTable::lost_with(std::string_view reference, TimePoint now) const {
  for (LostNode& host : lost(now)) {
    if (host.containers && !host.containers->resolve(reference).candidates.empty()) {
      return std::move(host);
    }
  }
  return std::nullopt;
}

std::optional<LostNode> NodeTable::lost_with_name(const std::string& name, TimePoint now) const {
  for (LostNode& host : lost(now)) {
    if (host.containers && !host.given_names.contains(name) &&
        !host.containers->named(name).candidates.empty()) {
      return std::move(host);
    }
  }
  return std::nullopt;
}

}  // namespace dockherd::agent
