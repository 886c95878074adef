#include "model/spec_shapes.hpp"

#include <limits>

#include "base/json_path.hpp"
#include "base/text.hpp"

namespace dockherd::model {

namespace {

// A shape is an example of a value. 0 stands for a whole number that is not negative, -1 for any
// whole number, and 0.5 for any number. The member "*" stands for all members of a map.
constexpr std::string_view container_shape = R"({
  "Image": "", "Labels": {"*": ""}, "Command": [""], "Args": [""], "Hostname": "", "Env": [""],
  "Dir": "", "User": "", "Groups": [""], "Init": false, "StopSignal": "", "TTY": false,
  "OpenStdin": false, "ReadOnly": false, "StopGracePeriod": 0, "Hosts": [""], "Isolation": "",
  "Sysctls": {"*": ""}, "CapabilityAdd": [""], "CapabilityDrop": [""], "OomScoreAdj": -1,
  "Ulimits": [{"Name": "", "Soft": -1, "Hard": -1}],
  "DNSConfig": {"Nameservers": [""], "Search": [""], "Options": [""]},
  "Healthcheck": {"Test": [""], "Interval": 0, "Timeout": 0, "StartPeriod": 0, "StartInterval": 0,
                  "Retries": 0},
  "Privileges": {
    "CredentialSpec": {"Config": "", "File": "", "Registry": ""},
    "SELinuxContext": {"Disable": false, "User": "", "Role": "", "Type": "", "Level": ""},
    "Seccomp": {"Mode": "", "Profile": ""}, "AppArmor": {"Mode": ""}, "NoNewPrivileges": false},
  "Mounts": [{
    "Type": "", "Source": "", "Target": "", "ReadOnly": false, "Consistency": "",
    "BindOptions": {"Propagation": "", "NonRecursive": false, "CreateMountpoint": false,
                    "ReadOnlyNonRecursive": false, "ReadOnlyForceRecursive": false},
    "VolumeOptions": {"NoCopy": false, "Labels": {"*": ""}, "Subpath": "",
                      "DriverConfig": {"Name": "", "Options": {"*": ""}}},
    "ImageOptions": {"Subpath": ""},
    "TmpfsOptions": {"SizeBytes": 0, "Mode": 0, "Options": [[""]]}}],
  "Secrets": [{"File": {"Name": "", "UID": "", "GID": "", "Mode": 0}, "SecretID": "",
               "SecretName": ""}],
  "Configs": [{"File": {"Name": "", "UID": "", "GID": "", "Mode": 0}, "ConfigID": "",
               "ConfigName": ""}]})";

constexpr std::string_view update_shape = R"({
  "Parallelism": 0, "Delay": 0, "FailureAction": "", "Monitor": 0, "MaxFailureRatio": 0.5,
  "Order": ""})";

constexpr std::string_view service_shape = R"({
  "Name": "", "Labels": {"*": ""},
  "TaskTemplate": {
    "Resources": {
      "Limits": {"NanoCPUs": 0, "MemoryBytes": 0, "Pids": -1},
      "Reservations": {"NanoCPUs": 0, "MemoryBytes": 0, "GenericResources": [{}]},
      "SwapBytes": -1, "MemorySwappiness": -1},
    "RestartPolicy": {"Condition": "", "Delay": 0, "MaxAttempts": 0, "Window": 0},
    "Placement": {"Constraints": [""], "Preferences": [{"Spread": {"SpreadDescriptor": ""}}],
                  "MaxReplicas": 0, "Platforms": [{"Architecture": "", "OS": ""}]},
    "Networks": [{"Target": "", "Aliases": [""], "DriverOpts": {"*": ""}}],
    "LogDriver": {"Name": "", "Options": {"*": ""}}, "ForceUpdate": 0, "Runtime": ""},
  "Mode": {"Replicated": {"Replicas": 0}, "Global": {}, "GlobalJob": {},
           "ReplicatedJob": {"MaxConcurrent": 0, "TotalCompletions": 0}},
  "EndpointSpec": {"Mode": "", "Ports": [{"Name": "", "Protocol": "", "TargetPort": 0,
                                          "PublishedPort": 0, "PublishMode": ""}]}})";

constexpr std::string_view file_shape = R"({
  "Name": "", "Labels": {"*": ""}, "Data": "", "Driver": {"Name": ""}, "Templating": {"Name": ""}})";

constexpr std::string_view node_shape = R"({
  "Name": "", "Labels": {"*": ""}, "Role": "", "Availability": ""})";

constexpr std::string_view extension_shapes = R"({
  "container": {
    "Domainname": "", "MacAddress": "", "ExposedPorts": {"*": {}},
    "HostConfig": {
      "Privileged": false, "SecurityOpt": [""], "MaskedPaths": [""], "ReadonlyPaths": [""],
      "Devices": [{"PathOnHost": "", "PathInContainer": "", "CgroupPermissions": ""}],
      "DeviceRequests": [{"Driver": "", "Count": -1, "DeviceIDs": [""], "Capabilities": [[""]],
                          "Options": {"*": ""}}],
      "DeviceCgroupRules": [""], "Runtime": "", "Annotations": {"*": ""}, "StorageOpt": {"*": ""},
      "NetworkMode": "", "PidMode": "", "IpcMode": "", "UTSMode": "", "UsernsMode": "",
      "CgroupnsMode": "", "CgroupParent": "", "Binds": [""], "VolumesFrom": [""],
      "Tmpfs": {"*": ""}, "ShmSize": 0, "PortBindings": {"*": [{"HostIp": "", "HostPort": ""}]},
      "MemoryReservation": 0, "MemorySwap": -1, "OomKillDisable": false, "CpuShares": 0,
      "CpuPeriod": 0, "CpuQuota": -1, "CpuRealtimePeriod": 0, "CpuRealtimeRuntime": -1,
      "CpusetCpus": "", "BlkioWeight": 0, "BlkioWeightDevice": [{"Path": "", "Weight": 0}],
      "BlkioDeviceReadBps": [{"Path": "", "Rate": 0}],
      "BlkioDeviceReadIOps": [{"Path": "", "Rate": 0}],
      "BlkioDeviceWriteBps": [{"Path": "", "Rate": 0}],
      "BlkioDeviceWriteIOps": [{"Path": "", "Rate": 0}]},
    "NetworkingConfig": {"EndpointsConfig": {"*": {
      "IPAMConfig": {"IPv4Address": "", "IPv6Address": "", "LinkLocalIPs": [""]},
      "MacAddress": "", "Links": [""], "GwPriority": -1}}}},
  "files": {"*": [""]},
  "hooks": {
    "PostStart": [{"Cmd": [""], "User": "", "Privileged": false, "WorkingDir": "", "Env": [""]}],
    "PreStop": [{"Cmd": [""], "User": "", "Privileged": false, "WorkingDir": "", "Env": [""]}]}})";

/// What the value should have been; empty when it fits.
std::string expected_by(const json& shape, const json& value) {
  if (shape.is_number_float()) return value.is_number() ? "" : "a number";
  if (!shape.is_number()) return value.type() == shape.type() ? "" : describe_type(shape);
  const bool is_whole = value.is_number_integer() &&
                        (!value.is_number_unsigned() ||
                         value.get<std::uint64_t>() <=
                             static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max()));
  if (shape != 0) return is_whole ? "" : "a whole number";
  return is_whole && value >= 0 ? "" : "a whole number that is not negative";
}

Result<json> shaped_as(const json& shape, const json& value, const std::string& place) {
  if (const std::string expected = expected_by(shape, value); !expected.empty()) {
    return bad_field(place, (place.empty() ? "the body" : place) + " must be " + expected +
                                ", got " +
                                (value.is_number() ? dump_json(value) : describe_type(value)));
  }
  if (!shape.is_structured()) return value;
  json shaped = shape.is_array() ? json::array() : json::object();
  const bool is_open = shape.is_array() || shape.contains("*");
  for (const auto& [key, each] : (is_open ? value : shape).items()) {
    const json& member = is_open ? each : member_at(value, {key});
    if (member.is_null() && !shape.is_array()) continue;
    std::string inner = place;
    inner += shape.is_array() ? "[" + key + "]" : (place.empty() ? "" : ".") + key;
    auto read = shaped_as(is_open ? shape.front() : each, member, inner);
    if (!read) return read;
    if (shape.is_array()) {
      shaped.push_back(*std::move(read));
    } else {
      shaped[key] = *std::move(read);
    }
  }
  return shaped;
}

void add_ignored_members(const json& given, const json& shaped, const std::string& place,
                         std::vector<std::string>& paths) {
  if (given.is_array()) {
    for (std::size_t i = 0; shaped.is_array() && i < std::min(given.size(), shaped.size()); ++i)
      add_ignored_members(given[i], shaped[i], place, paths);
  }
  if (!given.is_object()) return;
  for (const auto& [key, value] : given.items()) {
    if (const json* const kept = find_member(shaped, key)) {
      add_ignored_members(value, *kept, place + key + ".", paths);
    } else if (value != false && !is_left_out(without_defaults(value))) {
      paths.push_back(place + key);
    }
  }
}

json whole_service_shape() {
  json shape = parse_json(service_shape).value();
  shape["TaskTemplate"]["ContainerSpec"] = parse_json(container_shape).value();
  shape["UpdateConfig"] = shape["RollbackConfig"] = parse_json(update_shape).value();
  shape["Networks"] = shape["TaskTemplate"]["Networks"];  // Its place before API 1.25.
  return shape;
}

}  // namespace

Result<json> shaped_service_spec(const json& body) {
  static const json shape = whole_service_shape();
  return shaped_as(shape, body, "");
}

std::vector<std::string> ignored_members(const json& body) {
  std::vector<std::string> paths;
  if (const auto shaped = shaped_service_spec(body)) add_ignored_members(body, *shaped, "", paths);
  return paths;
}

Result<json> shaped_file_spec(const json& body) {
  return shaped_as(parse_json(file_shape).value(), body, "");
}

Result<json> shaped_node_spec(const json& body) {
  return shaped_as(parse_json(node_shape).value(), body, "");
}

Result<void> check_extension_shape(std::string_view kind, const json& value) {
  static const json shapes = parse_json(extension_shapes).value();
  const auto shaped = shaped_as(shapes.at(kind), value, "");
  if (!shaped) return shaped.error();
  if (*shaped == value) return {};
  return Error(errc::bad_request,
               shortened(find_text(json::diff(value, *shaped).front(), "path"), 120) +
                   " is not a known field");
}

json without_defaults(const json& value) {
  if (!value.is_structured()) return value;
  json kept = value.is_array() ? json::array() : json::object();
  for (const auto& [key, member] : value.items()) {
    json inner = without_defaults(member);
    const bool is_default = is_left_out(inner) || inner == false;
    if (value.is_array()) {
      kept.push_back(std::move(inner));
    } else if (!is_default) {
      kept[key] = std::move(inner);
    }
  }
  return kept;
}

}  // namespace dockherd::model
