#include "agent/swarm/service_views.hpp"

#include <algorithm>

#include "agent/controllers/services/swarm_ids.hpp"
#include "agent/controllers/services/task_needs.hpp"
#include "agent/controllers/services/task_slots.hpp"
#include "engine_api/herd/network_id.hpp"

namespace dockherd::agent {

bool ShownTask::is_on_lost_host() const {
  const auto host = hosts.find(task.host);
  return task.gone == 0 && host != hosts.end() && host->second.presence >= Presence::lost;
}

std::string ShownTask::state() const {
  if (!task.outcome.empty()) return task.outcome;
  if (task.gone != 0) return "shutdown";
  if (task.host.empty()) return "pending";
  if (is_on_lost_host()) return task.is_wanted() && task.slot != 0 ? "pending" : "orphaned";
  if (report == nullptr) return "assigned";
  if (is_on_missing_host && report->state == "running") return "pending";
  return report->state == "moved" ? "starting" : report->state;
}

std::string ShownTask::desired_state() const {
  if (service.revision_of(task).iteration != 0 && task.desired == DesiredState::running &&
      (task.outcome.empty() || task.outcome == "complete") && state() != "orphaned")
    return "complete";
  if (!task.outcome.empty() || state() == "orphaned") return "shutdown";
  return json(task.desired).get<std::string>();
}

std::string ShownTask::error() const {
  if (!task.error.empty()) return task.error;
  if (is_on_lost_host()) {
    if (state() != "pending") return "its host is lost";
    if (needs_of(service.revision_of(task)).volumes.empty())
      return "its host " + task.host +
             " is lost. If it is not replaced shortly, see \"dockherd problems\"";
    return "it waits for " + task.host + ", which is lost and has its volumes";
  }
  if (report == nullptr || task.gone != 0) return "";
  if (is_on_missing_host && report->state == "running")
    return "its host " + task.host + " does not answer";
  return report->error.empty() && task.desired == DesiredState::ready ? service.waits_for
                                                                      : report->error;
}

json swarm_object(const std::string& id, std::int64_t index, std::int64_t created,
                  std::int64_t updated) {
  return {{"ID", id},
          {"Version", {{"Index", index}}},
          {"CreatedAt", swarm_time(created)},
          {"UpdatedAt", swarm_time(std::max(created, updated))}};
}

json service_view(const Service& service) {
  json view = swarm_object(service.id, service.index, service.created, service.updated);
  view["Spec"] = service.spec.body;
  if (!service.previous_spec.is_null()) view["PreviousSpec"] = service.previous_spec;
  view["Endpoint"]["Spec"] = member_at(service.spec.body, {"EndpointSpec"});
  if (!service.current().ports.empty()) view["Endpoint"]["Ports"] = service.current().ports;
  for (const auto& [network, address] : service.current().addresses)
    view["Endpoint"]["VirtualIPs"].push_back(
        {{"NetworkID", engine_api::herd_network_id(network)}, {"Addr", address}});
  if (service.current().iteration != 0)
    view["JobStatus"] = {{"JobIteration", {{"Index", service.current().iteration}}},
                         {"LastExecution", swarm_time(service.updated)}};
  const ServiceUpdate& update = service.update;
  if (update.state.empty()) return view;
  view["UpdateStatus"] = {
      {"State", update.state},
      {"StartedAt", swarm_time(update.started)},
      {"Message", service.waits_for.empty() ? update.message : service.waits_for}};
  if (update.completed != 0) view["UpdateStatus"]["CompletedAt"] = swarm_time(update.completed);
  return view;
}

json task_view(const ShownTask& shown) {
  const auto& [service, task, report, hosts, is_on_missing_host] = shown;
  const bool is_reported = report != nullptr && task.gone == 0;
  const std::int64_t changed = is_reported ? report->since : std::max(task.gone, task.created);
  json view = swarm_object(task.id, service.index, task.created, changed);
  view.update({{"Labels", json::object()},
               {"Spec", service.revision_of(task).task},
               {"ServiceID", service.id},
               {"DesiredState", shown.desired_state()}});
  if (task.slot != 0) view["Slot"] = service.shown_slot(task);
  if (const std::int64_t iteration = service.revision_of(task).iteration; iteration != 0)
    view["JobIteration"] = {{"Index", iteration}};
  if (!task.host.empty()) view["NodeID"] = node_id_of(task.host);
  json& status = view["Status"];
  const std::string state = shown.state();
  status = {{"Timestamp", swarm_time(changed)},
            {"State", state},
            {"Message", state == "running" ? "started" : state},
            {"PortStatus", json::object()}};
  if (const std::string error = shown.error(); !error.empty()) status["Err"] = error;
  if (!is_reported || report->container.empty()) return view;
  status["ContainerStatus"] = {
      {"ContainerID", report->container}, {"PID", 0}, {"ExitCode", report->exit_code}};
  // Swarm mode would have a task for each.
  if (report->failures > 0 && task.outcome.empty()) status["Restarts"] = report->failures;
  if (report->is_unstable && task.is_active()) status["Unstable"] = true;
  if (!report->ports.empty()) status["PortStatus"]["Ports"] = report->ports;
  for (const auto& [name, address] : report->addresses) {
    if (name == "bridge") continue;
    json network = swarm_object(engine_api::herd_network_id(name), 1, service.created, 0);
    network["Spec"] = {{"Name", name}, {"Labels", json::object()}, {"Scope", "swarm"}};
    view["NetworksAttachments"].push_back(
        {{"Network", network}, {"Addresses", json::array({address})}});
  }
  return view;
}

json removed_task_view(const model::KeptLog& log) {
  json view = swarm_object(log.task, 1, log.started * 1'000, log.ended * 1'000);
  view.update({{"ServiceID", log.service_id},
               {"NodeID", node_id_of(log.host)},
               {"DesiredState", "shutdown"},
               {"Status", {{"Timestamp", view["UpdatedAt"]}, {"State", "shutdown"}}}});
  view["Spec"]["ContainerSpec"]["TTY"] = log.has_terminal;
  if (log.slot != 0) view["Slot"] = log.slot;
  return view;
}

json service_status(const model::ServiceSettings& settings, const std::vector<ShownTask>& tasks) {
  std::set<SlotKey> running, wanted;
  std::size_t completed = 0;
  for (const ShownTask& shown : tasks) {
    // The task's view follows its report, a moment before the leader records the outcome.
    const bool is_complete =
        shown.state() == "complete" && (!shown.task.outcome.empty() || shown.report->is_final);
    if (shown.task.is_wanted() && is_complete) ++completed;
    if (shown.desired_state() == "shutdown" || !shown.task.outcome.empty() || is_complete) continue;
    wanted.insert(slot_of(shown.task));
    if (shown.state() == "running") running.insert(slot_of(shown.task));
  }
  return {{"RunningTasks", running.size()},
          {"DesiredTasks", settings.is_global || !settings.schedule.empty() ? wanted.size()
                           : settings.is_job                                ? settings.most_at_once
                                                                            : settings.replicas},
          {"CompletedTasks", completed}};
}

std::vector<const ServiceTask*> tasks_to_show(const Service& service) {
  std::set<SlotKey> slots;
  for (const ServiceTask& task : service.tasks) {
    if (task.is_wanted()) slots.insert(slot_of(task));
  }
  std::vector<const ServiceTask*> shown;
  for (const ServiceTask& task : service.tasks) {
    if (!service.is_removed && slots.contains(slot_of(task)) &&
        service.revision_of(task).service_id == service.id)
      shown.push_back(&task);
  }
  return shown;
}

}  // namespace dockherd::agent
