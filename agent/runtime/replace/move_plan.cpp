#include "agent/runtime/replace/move_plan.hpp"

#include <algorithm>
#include "agent/network/lasting_addresses.hpp"
#include "agent/runtime/replace/update_body.hpp"
#include "agent/state/reschedule_rules.hpp"
#include "base/hex.hpp"
#include "base/move_names.hpp"
#include "base/object_text.hpp"
#include "base/service_names.hpp"
#include "base/workload_names.hpp"
#include "docker_client/docker_status.hpp"
#include "placement/create_rules.hpp"
#include "placement/limit_labels.hpp"
#include "placement/volume_home.hpp"

namespace dockherd::agent {

namespace {

constexpr std::int64_t deleted_kind = 2;

bool is_in_folder(std::string_view path, std::string_view folder) {
  return path.starts_with(folder) && (path.size() == folder.size() || path[folder.size()] == '/');
}

bool is_in_any(std::string_view path, const std::vector<std::string>& folders) {
  return std::ranges::any_of(folders,
                             [path](const auto& folder) { return is_in_folder(path, folder); });
}

std::vector<std::string> mount_points(const json& inspection) {
  std::vector<std::string> points{"/.dockerenv",
                                  "/dev",
                                  "/proc",
                                  "/sys",
                                  "/etc/hostname",
                                  "/etc/hosts",
                                  "/etc/mtab",
                                  "/etc/resolv.conf",
                                  "/sbin/docker-init",
                                  "/usr/sbin/docker-init"};
  for (const json& mount : member_at(inspection, {"Mounts"})) {
    const std::string point = find_text(mount, "Destination");
    points.push_back(point);
    // In most images /var/run is a link to /run.
    if (is_in_folder(point, "/var/run")) points.push_back(point.substr(point.find("/run")));
  }
  for (const auto& [point, options] : member_at(inspection, {"HostConfig", "Tmpfs"}).items())
    points.push_back(point);
  return points;
}

bool is_shared(const json& volume) {
  return placement::is_shared_volume(find_text(volume, "Scope"), find_member(volume, "Options"));
}

/// Returns how another container of the host depends on this one; empty when a move breaks nothing.
/// With `together`, one that shares a volume is noted in the plan instead.
std::string tie_with(const json& other, MovePlan& plan, const std::set<std::string>& own_networks,
                     bool together) {
  const json& names = member_at(other, {"Names"});
  if (find_text(other, "Id") == plan.id)
    return names.size() > 1 ? "another container is linked to it" : "";
  const std::string name = names.empty() || !names.front().is_string()
                               ? ""
                               : names.front().get<std::string>().erase(0, 1);
  const json& mode = member_at(other, {"HostConfig", "NetworkMode"});
  if (mode == "container:" + plan.id || mode == "container:" + plan.name)
    return name + " uses its network";
  for (const json& mount : member_at(other, {"Mounts"})) {
    const auto is_it = [&mount](const json& volume) {
      return find_text(volume, "Name") == find_text(mount, "Name");
    };
    if (std::ranges::none_of(plan.copied_volumes, is_it)) continue;
    if (!together)
      return name + " has its volume " + find_text(mount, "Name") + ", too (together moves both)";
    plan.sharers.insert(find_text(other, "Id"));
    return "";
  }
  const json& joined = member_at(other, {"NetworkSettings", "Networks"});
  const auto shared = std::ranges::find_if(
      own_networks, [&joined](const auto& network) { return joined.contains(network); });
  if (shared == own_networks.end()) return "";
  return "it would not reach " + name + ": the network " + *shared +
         " is host-local (force moves it)";
}

/// The first folder, device or volume of its host that the container uses; empty when there is
/// none.
std::string hosts_part(const MovePlan& plan) {
  for (const json& mount : member_at(plan.inspection, {"Mounts"})) {
    std::string source = find_text(mount, "Source");
    if (find_text(mount, "Type") == "bind" && source != "/etc/localtime" &&
        source != "/etc/timezone" && !is_in_folder(source, task_secrets_folder))
      return source;
  }
  for (const char* devices : {"Devices", "DeviceRequests"}) {
    if (!member_at(plan.body, {"HostConfig", devices}).empty()) return "a device";
  }
  const auto own =
      std::find_if_not(plan.other_volumes.begin(), plan.other_volumes.end(), is_shared);
  return own == plan.other_volumes.end() ? "" : "the volume " + find_text(*own, "Name");
}

std::string why_it_stays(MovePlan& plan, const MoveFacts& facts, const MoveOptions& options) {
  const bool is_forced = options.force || plan.stays;
  const std::string status = text_at(plan.inspection, {"State", "Status"});
  const json& labels = member_at(plan.inspection, {"Config", "Labels"});
  if (is_leaving(plan.name, plan.id) || serves_a_move(plan.name, find_text(labels, move_label)))
    return "it is part of another move";
  if (is_task(plan.name, find_text(labels, task_label)))
    return "it is a task of a job, and finishes on its host";
  if (const std::string task = find_text(labels, swarm_task_label);
      is_service_task(plan.name, task)) {
    if (plan.updates || plan.stays) return "it is a task of a service: update the service";
    if (labels.contains(global_service_label)) return "it is a task of a global service";
    if (is_starting_task(plan.name, task)) return "it is starting";
  }
  // Moving it would make its outdated volumes the newest.
  if (plan.name.find(retired_mark) != plan.name.npos) return "it is superseded: remove it";
  if (is_from_before_failover(plan.name, plan.id)) return "a failover has replaced it: remove it";
  for (const std::string& id : superseded_ids(find_text(labels, supersedes_label))) {
    if (facts.lost.contains(id)) return "it stands in for a container of a lost host";
  }
  if (status != "running" && status != "exited" && status != "created") return "it is " + status;
  if (member_at(plan.body, {"HostConfig", "AutoRemove"}) == true)
    return "it is removed when it stops (--rm)";
  if (placement::is_herds_program(find_text(plan.inspection, "Path")))
    return "it is a part of the herd's agent";
  if (!plan.stays && placement::read_limit_labels(labels).is_pinned)
    return "it is pinned to its host";
  json body = plan.body;
  const auto rules = placement::read_create_rules(body);
  if (!rules) return rules.error().message;
  if (!plan.stays && !rules->dependencies.empty())
    return "it needs the container " + rules->dependencies.front();
  if (const std::string part = hosts_part(plan); !part.empty() && !is_forced) {
    return "it uses " + part + " of its host, which is not copied (force moves it)";
  }
  std::set<std::string> own_networks;
  for (const std::string& network : rules->networks) {
    if (!is_forced && !facts.linked_networks.contains(network)) own_networks.insert(network);
  }
  const auto others = slice_json_array(facts.containers);
  if (!others) return "its host returned an invalid list of containers";
  std::vector<std::string> marks{plan.id, "container:"};
  marks.insert(marks.end(), own_networks.begin(), own_networks.end());
  for (const json& volume : plan.copied_volumes) marks.push_back(find_text(volume, "Name"));
  for (const std::string_view entry : *others) {
    const auto is_in_entry = [entry](const std::string& mark) {
      return entry.find(mark) != entry.npos;
    };
    if (std::ranges::none_of(marks, is_in_entry))
      continue;  // Searching the text is far quicker than parsing it.
    const auto other = parse_json(entry);
    if (std::string tie = other ? tie_with(*other, plan, own_networks, options.together) : "";
        !tie.empty())
      return tie;
  }
  return "";
}

/// What two containers of one host cannot both have; empty: nothing.
std::string held_on_host(const json& host_config) {
  const std::string network = find_text(host_config, "NetworkMode");
  if (network == "host" || network.starts_with("container:"))
    return "it shares its ports with its successor";
  if (!member_at(host_config, {"Devices"}).empty()) return "it has a device";
  for (const placement::PortClaim& port : placement::reservation_of(host_config).ports) {
    if (port.first == port.last) return "it has its host's port " + std::to_string(port.first);
  }
  return "";
}

MoveOrder order_of(const json& labels, MoveOrder asked) {
  const std::string said = find_text(labels, placement::order_label);
  if (asked != MoveOrder::unsaid || said.empty()) return asked;
  return said == "start-first" ? MoveOrder::start_first : MoveOrder::stop_first;
}

void plan_update(MovePlan& plan, const MoveFacts& facts, const MoveOptions& options) {
  const std::string image = image_wanted(facts.origin, options);
  plan.updates = true;
  plan.image_id = find_text(facts.new_image, "Id");
  plan.dropped = facts.changes.data;
  const auto built = [](const json& each) {
    return docker_client::parse_docker_time(find_text(each, "Created"));
  };
  // After a move the same image may have another id.
  const bool was_moved_here = find_text(plan.body, "Image").starts_with(moved_image_prefix) &&
                              built(facts.new_image) == built(facts.origin);
  const bool is_same =
      image == find_text(facts.origin, "Name") && plan.image_id == find_text(facts.origin, "Id");
  plan.is_current =
      is_same || (options.image->empty() && (plan.image_id.empty() || was_moved_here));
  leave_out_inherited(plan.body, member_at(facts.origin, {"Config"}));
  plan.body["Image"] = image;
  plan.origin = origin_named(image, facts.new_image);
  // Compose compares these with its file. Version 1 looks at the first only.
  json* hash = find_member(plan.body["Labels"], "com.docker.compose.config-hash");
  if (hash != nullptr && image != find_text(facts.origin, "Name")) *hash = "updated";
  if (json* used = find_member(plan.body["Labels"], "com.docker.compose.image"))
    *used = plan.image_id;
}

/// Why the old and the new container must not run at the same time.
std::string why_it_stops(const MovePlan& plan, const FileChanges& changes, MoveOrder order) {
  if (!plan.copied_volumes.empty()) {
    const std::string name = find_text(plan.copied_volumes.front(), "Name");
    return "its volume " + (is_hex(name) ? name.substr(0, 12) : name) + " is copied";
  }
  bool has_address = plan.body.contains("MacAddress");
  for (const json& endpoint : member_at(plan.body, {"NetworkingConfig", "EndpointsConfig"})) {
    const json& set = member_at(endpoint, {"IPAMConfig"});
    has_address = has_address || !find_text(set, "IPv4Address").empty() ||
                  !find_text(set, "IPv6Address").empty() || endpoint.contains("MacAddress");
  }
  if (text_at(plan.body, {"Labels", singleton_label}) == "true") return "it is a singleton";
  if (has_address) return "it has a fixed address";
  if (std::string held = held_on_host(plan.body.at("HostConfig")); plan.stays && !held.empty())
    return held;
  if (order != MoveOrder::unsaid)
    return order == MoveOrder::stop_first ? "stop-first was asked for" : "";
  for (const json& mount : member_at(plan.inspection, {"Mounts"})) {
    const std::string point = find_text(mount, "Destination");
    if (member_at(mount, {"RW"}) == true && find_text(mount, "Type") != "tmpfs")
      return "it may write to " + point;
  }
  return changes.data.empty() || plan.updates ? "" : "it has written " + changes.data;
}

/// The new container gets nothing of the old one but its name and its host.
Result<MovePlan> with_specification(MovePlan plan, const MoveFacts& facts,
                                    const MoveOptions& options) {
  plan.body = options.specification;
  plan.updates = plan.may_lose_files = true;
  if (std::string why = why_it_stays(plan, facts, options); !why.empty())
    return Error(errc::declined, std::move(why));
  if (plan.runs)
    plan.stops_because =
        why_it_stops(plan, facts.changes, order_of(plan.body["Labels"], options.order));
  return plan;
}

}  // namespace

std::vector<std::string> MovePlan::copied_volume_names() const {
  std::vector<std::string> names;
  names.reserve(copied_volumes.size());
  for (const json& volume : copied_volumes) names.push_back(find_text(volume, "Name"));
  return names;
}

void name_anonymous_volumes(json& host_config, const json& inspection) {
  for (const json& mount : member_at(inspection, {"Mounts"})) {
    if (find_text(mount, "Type") != "volume") continue;
    const std::string name = find_text(mount, "Name"), point = find_text(mount, "Destination");
    const auto is_there = [&point](const json& path) {
      return path == point || path == point + "/";
    };
    bool is_named = false;
    for (json& given : host_config["Mounts"]) {
      if (is_there(member_at(given, {"Target"}))) given["Source"] = name;
      is_named = is_named || find_text(given, "Source") == name;
    }
    std::string bind = name + ":";
    json& binds = host_config["Binds"];
    for (json& given : binds) {
      if (is_there(given)) given = bind + point;
      is_named = is_named || (given.is_string() && given.get<std::string>().starts_with(bind));
    }
    if (!is_named)
      binds.push_back(bind.append(point).append(member_at(mount, {"RW"}) == false ? ":ro" : ""));
  }
}

Result<FileChanges> read_changes(std::string_view list, const json& inspection) {
  FileChanges changes;
  if (list.starts_with("null") || member_at(inspection, {"HostConfig", "ReadonlyRootfs"}) == true)
    return changes;
  const auto entries = slice_json_array(list);
  if (!entries) return entries.error();
  const std::vector<std::string> mounted = mount_points(inspection);
  const std::vector<std::string> without_data{"/etc",     "/run",     "/tmp",    "/var/cache",
                                              "/var/log", "/var/run", "/var/tmp"};
  std::set<std::string> paths, folders;
  for (const std::string_view text : *entries) {
    const auto entry = ObjectText::sliced(text);
    const std::string path = entry ? string_of(entry->find("Path")).value_or("") : "";
    if (!path.starts_with('/'))
      return Error(errc::daemon_lost, "the daemon returned an invalid list of changes");
    folders.insert(path.substr(0, path.rfind('/')));
    if (is_in_any(path, mounted)) continue;
    // Docker lists bytes that are not UTF-8 as U+FFFD, so such a file is not found by its name.
    const bool is_misspelt = path.find("\xef\xbf\xbd") != path.npos;
    changes.needs_commit =
        changes.needs_commit || is_misspelt || integer_of(entry->find("Kind")) == deleted_kind;
    paths.insert(path);
  }
  // Docker lists a folder for any change in it, even for a mount point.
  bool has_own = false;
  for (const std::string& path : paths) {
    changes.written.insert(path.substr(1));
    if (folders.contains(path)) continue;
    has_own = true;
    if (changes.data.empty() && !is_in_any(path, without_data)) changes.data = path;
  }
  if (!has_own) changes.written.clear();
  return changes;
}

bool is_plain_volume(const json& volume) {
  return find_text(volume, "Driver") == "local" && member_at(volume, {"Options"}).empty();
}

std::string image_wanted(const json& origin, const MoveOptions& options) {
  return options.image->empty() ? find_text(origin, "Name") : *options.image;
}

Result<MovePlan> plan_move(MoveFacts facts, const MoveOptions& options) {
  const auto specification = specification_of(facts.inspection, facts.cpus);
  if (!specification) return specification.error();
  auto body = parse_json(specification->body);
  if (!body) return body.error();
  MovePlan plan;
  plan.id = specification->id;
  plan.name = specification->name;
  plan.runs = specification->runs;
  plan.body = std::move(*body);
  plan.inspection = facts.inspection;
  plan.origin = facts.origin;
  plan.image_id = find_text(facts.inspection, "Image");
  plan.stays = options.stays();
  plan.former_addresses = former_addresses_after(plan.inspection, plan.name, facts.linked_networks);
  if (!options.specification.is_null()) return with_specification(std::move(plan), facts, options);
  drop_supersedes(plan.body);
  if (options.image) plan_update(plan, facts, options);
  if (plan.is_current) return plan;
  if (plan.stays) facts.volumes.clear();
  for (const json& volume : facts.volumes) {
    (is_plain_volume(volume) ? plan.copied_volumes : plan.other_volumes).push_back(volume);
  }
  if (std::string why = why_it_stays(plan, facts, options); !why.empty())
    return Error(errc::declined, std::move(why));
  const json& config = member_at(plan.inspection, {"Config"});
  if (!find_text(config, "MacAddress").empty())
    plan.body["MacAddress"] = find_text(config, "MacAddress");
  const MoveOrder order = order_of(plan.body["Labels"], options.order);
  plan.may_lose_files = plan.updates || order == MoveOrder::start_first;
  if (plan.runs) plan.stops_because = why_it_stops(plan, facts.changes, order);
  if (!plan.stops_because.empty() && !options.interrupts)
    return Error(errc::declined, "it would have downtime: " + plan.stops_because);
  json& host_config = plan.body["HostConfig"];
  name_anonymous_volumes(host_config, plan.inspection);
  // Some programs store their data under the hostname, even under one that Docker has generated.
  if (!plan.starts_first()) plan.body["Hostname"] = find_text(config, "Hostname");
  const std::string network = find_text(host_config, "NetworkMode");
  if (network == "host" || network.starts_with("container:") ||
      find_text(host_config, "UTSMode") == "host")
    plan.body.erase("Hostname");
  return plan;
}

}  // namespace dockherd::agent
