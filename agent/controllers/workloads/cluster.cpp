#include "agent/controllers/workloads/cluster.hpp"

#include <algorithm>

#include "base/fnv1a.hpp"
#include "base/hex.hpp"
#include "base/workload_names.hpp"
#include "model/served_container.hpp"
#include "trust/ownership.hpp"

namespace dockherd::agent {

std::string Cluster::workspace_host() const {
  std::string host = short_name() + "-" + id + "." + domain;
  std::replace(host.begin(), host.end(), '_', '-');
  return host;
}

std::map<std::string, std::string> Cluster::nodes() const {
  std::map<std::string, std::string> all;
  for (const auto& [service, settings] : services) {
    for (std::int64_t number = 1; number <= std::min(settings.replicas, most_nodes); ++number)
      all[service + "-" + std::to_string(number)] = service;
  }
  return all;
}

std::string Cluster::mark_of(const std::string& service) const {
  return id + "-" + hex_of(fnv1a(fnv1a_start, share + dump_json(services.at(service).container)));
}

json Cluster::joined(json body) const {
  body["Labels"][cluster_label] = name;
  if (!owner.empty()) trust::set_owner(body, owner);
  json& host_config = body["HostConfig"];
  host_config["NetworkMode"] = network();
  for (const auto& [key, limit] : limits.items()) host_config.emplace(key, limit);
  if (!share.empty())
    host_config["Mounts"].push_back({{"Type", "volume"},
                                     {"Source", files_volume()},
                                     {"Target", share},
                                     {"VolumeOptions", {{"NoCopy", true}}}});
  return body;
}

json Cluster::body_of(const std::string& node, const std::string& service) const {
  json body = joined(services.at(service).container);
  body.emplace("Hostname", node);
  body["Labels"][cluster_node_label] = mark_of(service);
  body["NetworkingConfig"]["EndpointsConfig"][network()]["Aliases"] = json::array({node, service});
  body["Env"].push_back("DOCKHERD_NODE=" + node.substr(service.size() + 1));
  if (service == workspace_service && !domain.empty()) {
    body["Labels"][model::web_label] = workspace_host();
    body["Env"].push_back("DOCKHERD_SHARE=" + share);
  }
  return body;
}

json Cluster::inheritance() const {
  json body = json::object();
  if (!services.contains("node")) return body;
  const json& node = services.at("node").container;
  for (const char* key : {"Image", "Env"}) body[key] = member_at(node, {key});
  for (const char* key : {"Memory", "NanoCpus"}) {
    if (const auto limit = amount_at(node, {"HostConfig", key}); limit > 0)
      body["HostConfig"][key] = limit;
  }
  return body;
}

void Cluster::next_generation() {
  ++generation;
  problem.clear();
  is_refused = false;
}

void Cluster::start(std::int64_t now) {
  next_generation();
  touched = now;
  stopped.clear();
  started.clear();
}

void Cluster::stop(std::string why) {
  next_generation();
  is_up = false;
  stopped = std::move(why);
}

void to_json(json& value, const Cluster& cluster) {
  value = static_cast<const ClusterSpec&>(cluster);
  value.update(static_cast<const ClusterStatus&>(cluster));
  value["wish"] = cluster.generation;
  value["fulfilled"] = cluster.observed_generation;
}

void from_json(const json& value, Cluster& cluster) {
  value.get_to(static_cast<ClusterSpec&>(cluster));
  value.get_to(static_cast<ClusterStatus&>(cluster));
  read_member(value, "wish", cluster.generation);
  read_member(value, "fulfilled", cluster.observed_generation);
}

}  // namespace dockherd::agent
