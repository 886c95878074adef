#include "trust/call_policy.hpp"

#include "trust/body_checks.hpp"

namespace dockherd::trust {

Result<void> check_update(const json& body) {
  std::vector<Member> members =
      harmless({"MemoryReservation", "KernelMemory", "KernelMemoryTCP", "CpusetCpus", "CpusetMems",
                "BlkioWeight", "PidsLimit", "RestartPolicy"});
  const Check counted = [](const std::string& place, const json& value) -> Result<void> {
    const bool unchanged = value.is_number() && value.get<double>() == 0;
    if (unchanged) return {};
    return refused(place, "it is reserved by the host: create a new container with another value");
  };
  for (const std::string_view name :
       {"Memory", "MemorySwap", "NanoCpus", "CpuQuota", "CpuPeriod", "CpuShares"}) {
    members.push_back({name, counted});
  }
  // The docker command sends all of these, most of them empty.
  for (const std::string_view name :
       {"CpuRealtimePeriod", "CpuRealtimeRuntime", "CgroupParent", "BlkioWeightDevice",
        "BlkioDeviceReadBps", "BlkioDeviceWriteBps", "BlkioDeviceReadIOps", "BlkioDeviceWriteIOps",
        "Devices", "DeviceCgroupRules", "DeviceRequests", "OomKillDisable", "Ulimits", "CpuCount",
        "CpuPercent", "IOMaximumIOps", "IOMaximumBandwidth", "MemorySwappiness"}) {
    members.push_back({name, nothing()});
  }
  return check_members(body, "", members);
}

Result<void> check_exec(const json& body) {
  std::vector<Member> members =
      harmless({"User", "Tty", "AttachStdin", "AttachStderr", "AttachStdout", "Detach",
                "DetachKeys", "Env", "WorkingDir", "Cmd", "ConsoleSize", "Container"});
  members.push_back({"Privileged", nothing()});
  return check_members(body, "", members);
}

Result<void> check_network(const json& body) {
  std::vector<Member> members =
      harmless({"Name", "CheckDuplicate", "Internal", "Attachable", "EnableIPv4", "EnableIPv6"});
  members.push_back({"Labels", check_labels});
  members.push_back({"Driver", one_of({"", "default", "bridge"})});
  members.push_back({"Scope", one_of({"", "local"})});
  for (const std::string_view name : {"Options", "Ingress", "ConfigOnly"}) {
    members.push_back({name, nothing()});
  }
  // A subnet must not be chosen: the host would send its own packets for that subnet to the bridge.
  members.push_back(
      {"IPAM", [](const std::string& place, const json& value) {
         return check_members(
             value, place + ".",
             {{"Driver", one_of({"", "default"})}, {"Options", nothing()}, {"Config", nothing()}});
       }});
  members.push_back({"ConfigFrom", [](const std::string& place, const json& value) {
                       return check_members(value, place + ".", {{"Network", nothing()}});
                     }});
  return check_members(body, "", members);
}

Result<void> check_connection(const json& body) {
  std::vector<Member> members = harmless({"Container", "Force"});
  members.push_back({"EndpointConfig", [](const std::string& place, const json& value) {
                       std::vector<Member> endpoint = harmless(
                           {"IPAMConfig", "Aliases", "MacAddress", "IPAddress", "IPPrefixLen",
                            "Gateway", "IPv6Gateway", "GlobalIPv6Address", "GlobalIPv6PrefixLen",
                            "EndpointID", "DNSNames", "GwPriority"});
                       for (const std::string_view name : {"Links", "NetworkID", "DriverOpts"}) {
                         endpoint.push_back({name, nothing()});
                       }
                       return check_members(value, place + ".", endpoint);
                     }});
  return check_members(body, "", members);
}

Result<void> check_volume(const json& body) {
  std::vector<Member> members = harmless({"Name"});
  members.push_back({"Labels", check_labels});
  members.push_back({"Driver", one_of({"", "local"})});
  members.push_back({"DriverOpts", nothing()});
  members.push_back({"ClusterVolumeSpec", nothing()});
  return check_members(body, "", members);
}

}  // namespace dockherd::trust
