#include "agent/swarm/service_warnings.hpp"

#include "agent/controllers/services/task_body.hpp"
#include "agent/controllers/services/task_socket.hpp"
#include "base/address.hpp"
#include "base/project_labels.hpp"
#include "base/text.hpp"
#include "model/constraints.hpp"
#include "model/route_options.hpp"
#include "model/unknown_labels.hpp"
#include "placement/volume_policy.hpp"

namespace dockherd::agent {

namespace {

std::string socket_warning(const TaskRevision& revision, SocketAccess access) {
  json body = mounts_body_of(revision);
  if (json& mounts = body["HostConfig"]["Mounts"]; mounts.is_null()) mounts = json::array();
  if (take_socket_mounts(body, "").empty() || (access.is_admins && access.has_manager_socket))
    return "";
  return std::string(
             " gets its host's own daemon by docker.sock, which knows no services and no other "
             "hosts: ") +
         (access.is_admins ? "the agent runs without dockherd-manager.socket"
                           : "the herd's socket is for admins");
}

/// Without a default route, a task can only answer addresses of its own subnet.
std::string internal_networks_warning(const TaskRevision& revision) {
  const auto is_internal = [](const auto& network) {
    return member_at(network.second, {"Internal"}) == true;
  };
  if (revision.network_definitions.empty() ||
      !std::ranges::all_of(revision.network_definitions, is_internal) ||
      !revision.has_ingress_ports())
    return "";
  return "all its networks are internal, so clients of its published ports appear to come from its "
         "own subnet. Add a network that is not internal";
}

}  // namespace

std::vector<std::string> warnings_about(const std::string& name, const TaskRevision& revision,
                                        SocketAccess access) {
  auto labels = revision.service_labels;
  labels.insert(revision.task.labels.begin(), revision.task.labels.end());
  std::vector<std::string> warnings{placement::misplaced_label_warning(labels),
                                    model::unused_option_warning(labels),
                                    internal_networks_warning(revision)};
  std::ranges::move(model::unknown_label_warnings(labels), std::back_inserter(warnings));
  for (const std::string& key : revision.task.spread_over) {
    if (!model::is_label_key(key))
      warnings.push_back(
          "the placement preference " + quote_json(shortened(key, 80)) +
          " is ignored: tasks are spread only over labels, such as node.labels.zone");
  }
  if (labels.contains(model::schedule_label) && !labels.contains(compose_project_label))
    warnings.emplace_back("its tasks run only at the scheduled times, so use --detach");
  std::erase(warnings, "");
  for (std::string& warning : warnings) warning.insert(0, name + ": ");
  if (const std::string warning = socket_warning(revision, access); !warning.empty())
    warnings.push_back(name + warning);
  return warnings;
}

std::string agent_port_warning(const TaskRevision& revision, const std::string& agent_address) {
  const auto agent = parse_host_port(agent_address, 0);
  if (!agent || agent->port == 0 || is_loopback(agent->host)) return "";
  for (const model::PortConfig& port : revision.ports) {
    if (port.protocol == "tcp" && port.published == agent->port)
      return "dockherd itself listens on port " + std::to_string(agent->port) +
             ", so clients will not reach this service there. Publish another port";
  }
  return "";
}

}  // namespace dockherd::agent
