#include "agent/state/reschedule_rules.hpp"

#include <algorithm>

#include "base/hex.hpp"
#include "base/json_fields.hpp"
#include "base/json_path.hpp"
#include "base/ranking.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "engine_api/networks/asked.hpp"
#include "engine_api/networks/borrowed_address.hpp"
#include "placement/cpu_set.hpp"
#include "placement/cpu_weight.hpp"
#include "placement/create_rules.hpp"
#include "trust/users.hpp"

namespace dockherd::agent {

namespace {

constexpr const char* policies_label = "com.docker.swarm.reschedule-policies";
constexpr std::size_t longest_list_of_superseded = 8;
constexpr std::size_t id_digits = 64, short_id_digits = 12;

/// The members of an endpoint that the user sets; the others are the daemon's.
constexpr const char* endpoint_members[] = {"IPAMConfig", "Links", "Aliases", "DriverOpts",
                                            "GwPriority"};

const json& object_in(const json& object, const char* key) {
  static const json empty = json::object();
  const auto found = object.find(key);
  return found != object.end() && found->is_object() ? *found : empty;
}

/// Leaves out the alias that the daemon adds itself: the first digits of the id.
json aliases_without(const json& aliases, const std::string& id) {
  json kept = json::array();
  if (!aliases.is_array()) return kept;
  for (const json& alias : aliases) {
    if (alias != id.substr(0, short_id_digits)) kept.push_back(alias);
  }
  return kept;
}

/// Whether a daemon has filled in these masked or read-only paths. Its list differs by version and
/// host, but always has the `usual` ones, and none outside of /proc and /sys.
bool is_daemons_list(const json& paths, std::initializer_list<const char*> usual) {
  const auto is_listed = [&paths](const char* path) { return std::ranges::contains(paths, path); };
  const auto is_of_kernel = [](const json& path) {
    const std::string text = path.is_string() ? path.get<std::string>() : "";
    return text.starts_with("/proc/") || text.starts_with("/sys/");
  };
  return std::ranges::all_of(usual, is_listed) && std::ranges::all_of(paths, is_of_kernel);
}

json endpoints_of(const json& inspection, const std::string& id) {
  json endpoints = json::object();
  for (const auto& [network, settings] :
       object_in(object_in(inspection, "NetworkSettings"), "Networks").items()) {
    json endpoint = json::object();
    for (const char* member : endpoint_members) {
      const auto found = settings.find(member);
      if (found != settings.end() && !found->is_null()) endpoint[member] = *found;
    }
    if (endpoint.contains("Aliases"))
      endpoint["Aliases"] = aliases_without(endpoint["Aliases"], id);
    engine_api::drop_borrowed(endpoint);
    endpoints[network] = std::move(endpoint);
  }
  return endpoints;
}

/// The new container's supersedes_label: the ids that the old container has there, then its own.
std::string superseding(const json& labels, const std::string& id) {
  std::vector<std::string> ids = superseded_ids(labels_in(labels)[supersedes_label]);
  if (ids.size() >= longest_list_of_superseded) ids.erase(ids.begin());
  ids.push_back(id);
  return join(ids, ",");
}

}  // namespace

bool asks_for_rescheduling(const std::map<std::string, std::string>& labels) {
  return has_reschedule_policy(labels, placement::reschedule_always) ||
         has_reschedule_policy(labels, placement::reschedule_if_stateless);
}

bool has_reschedule_policy(const std::map<std::string, std::string>& labels,
                           std::string_view policy) {
  if (labels.contains("reschedule:" + std::string(policy))) return true;
  const auto stored = labels.find(policies_label);
  if (stored == labels.end()) return false;
  const auto list = parse_json(stored->second);
  return list && std::ranges::contains(strings_in(*list), policy);
}

void drop_supersedes(json& body) {
  auto* labels = find_member(body, "Labels");
  if (labels == nullptr || !labels->is_object()) return;
  for (const char* label : {supersedes_label, started_empty_label}) labels->erase(label);
}

void give_swarm_id(json& body, std::mt19937_64& random) {
  auto* labels = find_member(body, "Labels");
  if (labels == nullptr || !labels->is_object() || labels->contains(swarm_id_label)) return;
  if (!asks_for_rescheduling(labels_in(*labels))) return;
  std::string id;
  while (id.size() < id_digits) id += hex_digits[random() % hex_digits.size()];
  (*labels)[swarm_id_label] = std::move(id);
}

Result<Specification> specification_of(const json& inspection, std::int64_t cpus) {
  if (!inspection.is_object() || !object_in(inspection, "Config").contains("Image")) {
    return bad_field("Config.Image", "Config.Image is missing");
  }
  Specification specification;
  specification.id = find_text(inspection, "Id");
  specification.name = find_text(inspection, "Name");
  if (specification.name.starts_with('/')) specification.name.erase(0, 1);
  const json& state = object_in(inspection, "State");
  const std::string status = find_text(state, "Status");
  specification.runs = status == "running" || status == "restarting" || status == "paused";

  json body = object_in(inspection, "Config");
  const std::string hostname = find_text(body, "Hostname");
  if (hostname.empty() || hostname == specification.id.substr(0, short_id_digits))
    body.erase("Hostname");
  body.erase("MacAddress");
  // `--entrypoint ""` is shown as null, and with that a create would take the image's.
  if (body.contains("Entrypoint") && body["Entrypoint"].is_null())
    body["Entrypoint"] = json::array({""});
  json labels = object_in(body, "Labels");
  labels[supersedes_label] = superseding(labels, specification.id);
  body["Labels"] = std::move(labels);
  body["HostConfig"] = object_in(inspection, "HostConfig");
  // With cgroups version 1 a daemon writes "host" when nothing was asked for. Operators may not ask
  // for "host", so the new host would refuse their container.
  json& host_config = body["HostConfig"];
  if (body["Labels"].contains(trust::owner_label) &&
      find_text(host_config, "CgroupnsMode") == "host") {
    host_config.erase("CgroupnsMode");
  }
  // A daemon shows the other namespace's hostname and the image's ports, but refuses to be given
  // them.
  const bool shares_network = find_text(host_config, "NetworkMode").starts_with("container:");
  if (shares_network) body.erase("ExposedPorts");
  if (shares_network || find_text(host_config, "UTSMode") == "host") body.erase("Hostname");
  if (placement::is_leftover(find_text(host_config, "CpusetCpus"))) host_config.erase("CpusetCpus");
  if (is_daemons_list(member_at(host_config, {"MaskedPaths"}),
                      {"/proc/kcore", "/proc/keys", "/proc/timer_list", "/sys/firmware"}))
    host_config.erase("MaskedPaths");
  if (is_daemons_list(member_at(host_config, {"ReadonlyPaths"}),
                      {"/proc/bus", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger"}))
    host_config.erase("ReadonlyPaths");
  body["NetworkingConfig"]["EndpointsConfig"] = endpoints_of(inspection, specification.id);
  engine_api::restore_mac_addresses(body);
  placement::restore_cpu_shares(body, cpus);
  specification.body = dump_json(body);
  return specification;
}

std::string encode_specification(const Specification& specification) {
  json holders = json::array();
  for (const NodeId& holder : specification.holders) holders.push_back(holder.hex());
  return dump_json(json{{"id", specification.id},
                        {"name", specification.name},
                        {"body", specification.body},
                        {"runs", specification.runs},
                        {"keepers", std::move(holders)}});
}

Result<Specification> decode_specification(const std::string& text) {
  const JsonReader reader(parse_json(text));
  Specification specification;
  reader.read("id", specification.id);
  reader.expect(specification.id.size() == id_digits && looks_like_container_id(specification.id),
                "id", "a container's id");
  reader.read("name", specification.name);
  reader.read("body", specification.body);
  reader.read("runs", specification.runs);
  for (const std::string& holder : reader.strings("keepers", specification_holders)) {
    const auto node = NodeId::from_hex(holder);
    reader.expect(node.has_value(), "keepers", "ids of nodes");
    if (node) specification.holders.push_back(*node);
  }
  return reader.result(std::move(specification));
}

std::vector<NodeId> holders_of(const std::string& container, const std::vector<NodeId>& agents) {
  return rank_for(Ranking::agents, container, agents, specification_holders);
}

bool may_reschedule(const std::vector<std::string>& here, const std::vector<std::string>& lost) {
  if (here.size() != lost.size()) return here.size() > lost.size();
  if (here.empty()) return false;
  return *std::min_element(here.begin(), here.end()) < *std::min_element(lost.begin(), lost.end());
}

std::vector<std::string> superseded_ids(std::string_view label) {
  std::vector<std::string> ids;
  for (const std::string_view id : split_at(label, ",")) {
    if (ids.size() < longest_list_of_superseded && id.size() == id_digits &&
        looks_like_container_id(id))
      ids.emplace_back(id);
  }
  return ids;
}

}  // namespace dockherd::agent
