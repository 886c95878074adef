#include "agent/controllers/services/task_table.hpp"

#include <algorithm>

namespace dockherd::agent {

namespace {

/// {"host", "all", "tasks": {ID: report}}. Without `all` it has only changes, and null for a task
/// that is gone.
constexpr const char* topic_tasks = "tasks";

}  // namespace

TaskTable::TaskTable(Herd& herd) : herd_(herd) {
  herd.events.peer_needs_state.connect(std::bind_front(&TaskTable::tell_everything, this));
  herd.events.on_notice(topic_tasks, std::bind_front(&TaskTable::take, this));
}

const TaskTable::Heard* TaskTable::find(const ServiceTask& task) const {
  const auto host = hosts_.find(task.host);
  if (host == hosts_.end()) return nullptr;
  const auto heard = host->second.tasks.find(task.id);
  return heard == host->second.tasks.end() ? nullptr : &heard->second;
}

SeenTask TaskTable::seen(const ServiceTask& task) const {
  const Heard* const heard = find(task);
  const NodeStatus* const status =
      heard == nullptr ? nullptr : herd_.nodes.find(hosts_.at(task.host).agent);
  if (status == nullptr || !status->daemon_up) return {};
  return {&heard->report, herd_.clock.now() - heard->since};
}

const TaskReport* TaskTable::last_of(const ServiceTask& task) const {
  const Heard* const heard = find(task);
  return heard == nullptr ? nullptr : &heard->report;
}

std::string TaskTable::first_container_of(const Service& service) const {
  for (const ServiceTask& task : service.tasks) {
    const TaskReport* const report = task.is_wanted() ? last_of(task) : nullptr;
    if (report != nullptr && !report->container.empty()) return report->container;
  }
  return "";
}

std::int64_t TaskTable::containers_on(const std::string& host) const {
  const auto found = hosts_.find(host);
  if (found == hosts_.end()) return 0;
  return std::ranges::count_if(
      found->second.tasks, [](const auto& each) { return !each.second.report.container.empty(); });
}

void TaskTable::put(OfHost& host, const std::string& id, TaskReport report) {
  Heard& heard = host.tasks[id];
  if (heard.report.state != report.state || heard.report.failures != report.failures ||
      heard.report.is_slow != report.is_slow)
    heard.since = herd_.clock.now();
  heard.report = std::move(report);
  changed.emit(heard.report.service);
}

void TaskTable::set_own(const Reports& reports) {
  const std::string& name = herd_.settings.hostname;
  const bool is_first = !hosts_.contains(name);
  OfHost& own = hosts_[name];
  own.agent = herd_.self();
  json changes = json::object();
  std::erase_if(own.tasks, [&](const auto& each) {
    if (!reports.contains(each.first)) changes[each.first] = nullptr;
    return !reports.contains(each.first);
  });
  for (const auto& [id, report] : reports) {
    if (const auto known = own.tasks.find(id);
        known != own.tasks.end() && known->second.report == report)
      continue;
    changes[id] = report;
    put(own, id, report);
  }
  if (is_first || !changes.empty())
    herd_.bus.notify_all(topic_tasks,
                         dump_json({{"host", name}, {"all", is_first}, {"tasks", changes}}));
}

void TaskTable::tell_everything(const NodeId& peer) {
  const auto own = hosts_.find(herd_.settings.hostname);
  if (own == hosts_.end()) return;
  json tasks = json::object();
  for (const auto& [id, heard] : own->second.tasks) tasks[id] = heard.report;
  herd_.bus.notify(peer, topic_tasks,
                   dump_json({{"host", own->first}, {"all", true}, {"tasks", tasks}}));
}

Result<void> TaskTable::take(const NodeId& from, const std::string& notice) {
  const auto told = parse_json(notice);
  if (!told) return told.error();
  const std::string name = find_text(*told, "host");
  const json& tasks = member_at(*told, {"tasks"});
  if (name.empty() || !tasks.is_object())
    return Error(errc::bad_request, "a notice of tasks needs a host and tasks");
  if (name == herd_.settings.hostname) return {};
  OfHost& host = hosts_[name];
  if (member_at(*told, {"all"}) == true) {
    host.agent = from;
    std::erase_if(host.tasks, [&tasks](const auto& each) { return !tasks.contains(each.first); });
  }
  if (host.agent != from) return {};  // All of it follows when the two agents have met.
  for (const auto& [id, each] : tasks.items()) {
    if (each.is_null()) {
      host.tasks.erase(id);
      continue;
    }
    auto report = struct_from<TaskReport>(each, "the report of a task");
    if (!report) return report.error();
    put(host, id, *std::move(report));
  }
  return {};
}

}  // namespace dockherd::agent
