#include "agent/swarm/service_reader.hpp"

#include "agent/controllers/services/short_runs.hpp"
#include "agent/controllers/services/swarm_ids.hpp"
#include "agent/problems/survey.hpp"
#include "agent/swarm/swarm_filters.hpp"
#include "base/event_time.hpp"
#include "model/spec_validation.hpp"
#include "trust/ownership.hpp"

namespace dockherd::agent {

namespace {

/// With a slot's current task, as many as Swarm mode keeps by default.
constexpr std::size_t earlier_tasks_of_a_slot = 4;

std::string log_details(const std::string& host, const std::string& service_id,
                        const std::string& task_id) {
  return "com.docker.swarm.node.id=" + node_id_of(host) +
         ",com.docker.swarm.service.id=" + service_id + ",com.docker.swarm.task.id=" + task_id;
}

}  // namespace

Result<const ServiceBook::Entry*> ServiceReader::find_service(const SwarmCall& call,
                                                              const std::string& reference) const {
  const auto found = find_object(book_.all(), "service", reference, [&call](const auto& each) {
    const Service& service = *each.second.service;
    return service.is_removed || !call.sees(service.owner) ? IdAndName()
                                                           : IdAndName(service.id, service.name);
  });
  if (!found) return found.error();
  return &(*found)->second;
}

json ServiceReader::view_of(const SwarmCall& call, const Service& service) const {
  json view = service_view(service);
  if (herd_.is_admins(service.owner)) return view;
  view["Operator"] = service.owner;
  if (call.caller.is_admin()) trust::set_owner(view["Spec"], service.owner);
  return view;
}

ShownTask ServiceReader::show(const Service& service, const ServiceTask& task,
                              const ServiceHosts& hosts) const {
  const auto host = hosts.find(task.host);
  const bool is_missing =
      host != hosts.end() && host->second.presence == Presence::away &&
      herd_.nodes.named(task.host).empty() &&
      problems_.ledger().find_open(problem_id(problem_kinds::host_missing, task.host)) != nullptr;
  return {service, task, table_.last_of(task), hosts, is_missing};
}

std::vector<ShownTask> ServiceReader::tasks_of(const Service& service,
                                               const ServiceHosts& hosts) const {
  std::vector<ShownTask> shown;
  for (const ServiceTask* task : tasks_to_show(service))
    shown.push_back(show(service, *task, hosts));
  return shown;
}

Result<ShownTask> ServiceReader::find_task(const SwarmCall& call, const ServiceHosts& hosts) const {
  // Also those that lists leave out: a client asks for each task whose log it gets.
  std::vector<std::pair<const Service*, const ServiceTask*>> all;
  for (const auto& [name, entry] : book_.all()) {
    if (!call.sees(entry.service->owner)) continue;
    for (const ServiceTask& task : entry.service->tasks) {
      if (entry.service->revision_of(task).service_id == entry.service->id)
        all.emplace_back(entry.service.get(), &task);
    }
  }
  const auto found = find_object(all, "task", call.name, [](const auto& each) {
    return IdAndName(each.second->id, each.second->id);
  });
  if (!found) return found.error();
  const auto [service, task] = **found;
  return show(*service, *task, hosts);
}

Result<SwarmAnswer> ServiceReader::list_services(const SwarmCall& call) {
  const auto filters = SwarmFilters::read(call.query, {"id", "name", "label", "mode", "runtime"});
  if (!filters) return filters.error();
  const bool with_status = engine_api::query_flag(call.query, "status");
  const ServiceHosts hosts = hosts_.all();
  json list = json::array();
  for (const auto& [name, entry] : book_.all()) {
    const Service& service = *entry.service;
    if (service.is_removed || !call.sees(service.owner) ||
        !filters->equals("runtime", "container") ||
        !filters->equals(
            "mode", std::string(entry.service->spec.settings.is_global ? "global" : "replicated") +
                        (entry.service->spec.settings.is_job ? "-job" : "")) ||
        !filters->shows(service.id, name, service.spec.labels))
      continue;
    json& view = list.emplace_back(view_of(call, service));
    if (with_status)
      view["ServiceStatus"] = service_status(service.spec.settings, tasks_of(service, hosts));
    if (const std::int64_t next =
            next_scheduled_run(service, wall_milliseconds(herd_.clock) / 1'000);
        next != 0)
      view["Schedule"] = {{"NextRun", swarm_time(next * 1'000)},
                          {"WasSkipped", service.runs.was_skipped}};
  }
  return SwarmAnswer{200, std::move(list)};
}

Result<SwarmAnswer> ServiceReader::list_tasks(const SwarmCall& call) {
  const auto filters = SwarmFilters::read(call.query, {"id", "name", "label", "service", "node",
                                                       "desired-state", "_up-to-date", "runtime"});
  if (!filters) return filters.error();
  const ServiceHosts hosts = hosts_.all();
  std::set<std::string> services, nodes;
  for (const std::string& reference : filters->values("service")) {
    const auto found = find_service(call, reference);
    if (!found) return found.error();
    services.insert((*found)->service->name);
  }
  for (const std::string& reference : filters->values("node")) {
    const auto found = find_object(hosts, "node", reference, [](const auto& each) {
      return IdAndName(each.second.id, each.first);
    });
    if (!found) return found.error();
    nodes.insert((*found)->first);
  }
  json list = json::array();
  for (const auto& [name, entry] : book_.all()) {
    const Service& service = *entry.service;
    if (!call.sees(service.owner) || (!services.empty() && !services.contains(name)) ||
        !filters->equals("runtime", "container") ||
        !filters->has_labels("label", service.spec.labels))
      continue;
    for (const ShownTask& shown : tasks_of(service, hosts)) {
      const ServiceTask& task = shown.task;
      if ((nodes.empty() || nodes.contains(task.host)) && filters->begins("id", task.id) &&
          (!filters->has("name") || filters->begins("name", service.name_of(task))) &&
          filters->equals("desired-state", shown.desired_state()) &&
          (!filters->has("_up-to-date") || task.revision == service.revision))
        list.push_back(task_view(shown));
    }
  }
  return SwarmAnswer{200, std::move(list)};
}

Result<SwarmAnswer> ServiceReader::serve(const SwarmCall& call) {
  if (!call.action.empty()) return no_such_page();
  if (call.name.empty()) return call.kind == "tasks" ? list_tasks(call) : list_services(call);
  if (call.kind == "tasks") {
    const ServiceHosts hosts = hosts_.all();
    const auto task = find_task(call, hosts);
    if (task) return SwarmAnswer{200, task_view(*task)};
    const model::KeptLog* const kept = kept_.found_before(call.name);
    if (kept == nullptr || !call.sees(kept->owner)) return task.error();
    return SwarmAnswer{200, removed_task_view(*kept)};
  }
  const auto found = find_service(call, call.name);
  if (!found) return found.error();
  json view = view_of(call, *(*found)->service);
  if (engine_api::query_flag(call.query, "insertDefaults"))
    view["Spec"] = model::spec_with_defaults(view["Spec"]);
  return SwarmAnswer{200, std::move(view)};
}

Result<std::vector<engine_api::TaskLog>> ServiceReader::logs_for(const SwarmCall& call) {
  const ServiceHosts hosts = hosts_.all();
  std::vector<ShownTask> tasks;
  if (call.kind == "tasks") {
    const auto task = find_task(call, hosts);
    if (!task) return task.error();
    tasks.push_back(*task);
  } else {
    const auto found = call.kind == "services" ? find_service(call, call.name) : no_such_page();
    if (!found) return found.error();
    tasks = tasks_of(*(*found)->service, hosts);
  }
  std::vector<engine_api::TaskLog> logs;
  for (const auto& [service, task, report, unused, is_on_missing_host] : tasks) {
    if (report == nullptr || report->container.empty() || task.gone != 0 ||
        task.outcome == "orphaned")
      continue;
    // The leader notes a moment later that a container is gone.
    const std::vector<NodeId> agents = herd_.nodes.named(task.host);
    if (!task.is_wanted() && agents.size() == 1 &&
        !herd_.directory.has(agents.front(), report->container))
      continue;
    logs.push_back(
        {task.host, report->container, log_details(task.host, service.id, task.id),
         service.revision_of(task).task.has_terminal,
         report->state == "running" || report->state == "starting" || report->failures > 0});
  }
  return logs;
}

asio::awaitable<std::vector<engine_api::TaskLog>> ServiceReader::kept_logs_for(SwarmCall call) {
  const LogSelection selection = log_selection_in(call.query);
  KeptLogFilter filter;
  filter.since = selection.since_nano / nanos_per_second;
  std::string service_id;
  std::set<std::string> hosts_used;
  if (call.kind == "tasks") {
    const ServiceHosts hosts = hosts_.all();
    const auto task = find_task(call, hosts);
    filter.task = task ? task->task.id : call.name;
  } else if (const auto found = find_service(call, call.name); found && call.kind == "services") {
    service_id = (*found)->service->id;
    for (const ServiceTask& task : (*found)->service->tasks) hosts_used.insert(task.host);
    // `dockherd down` and `up` give a service another id.
    if (filter.since > 0) filter.service = (*found)->service->name;
    if (filter.since == 0) filter.service_id = service_id;
  }
  std::vector<engine_api::TaskLog> logs;
  if (selection.tail == 0 || (filter.task.empty() && service_id.empty())) co_return logs;
  // A client that has listed a task's logs asks for each of them by its container.
  const std::string container = engine_api::query_value(call.query, "container").value_or("");
  std::vector<model::KeptLog> kept;
  if (const model::KeptLog* const known = kept_.found_before(filter.task);
      known != nullptr && known->container == container && call.sees(known->owner)) {
    kept.push_back(*known);
  } else {
    KeptLogs::Found found = co_await kept_.find(std::move(filter), call.caller);
    kept = std::move(found.logs);
    // Reading these fails, so that the client learns that the log is incomplete.
    for (const std::string& host : found.missing) {
      if (selection.since_nano > 0 && hosts_used.contains(host)) logs.push_back({host, "", ""});
    }
  }
  if (selection.since_nano == 0) keep_last_of_each_slot(kept, earlier_tasks_of_a_slot);
  std::ranges::stable_sort(kept, {}, &model::KeptLog::started);
  for (const model::KeptLog& log : kept) {
    if (container.empty() || container == log.container)
      logs.push_back(
          {log.host, log.container,
           log_details(log.host, service_id.empty() ? log.service_id : service_id, log.task),
           log.has_terminal});
  }
  co_return logs;
}

}  // namespace dockherd::agent
