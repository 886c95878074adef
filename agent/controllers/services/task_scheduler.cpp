#include "agent/controllers/services/task_scheduler.hpp"

#include <algorithm>
#include <utility>

#include "agent/controllers/services/host_match.hpp"
#include "base/text.hpp"
#include "engine_api/images/architecture.hpp"
#include "placement/scheduler.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_reasons_told = 4;

bool takes_room(const ServiceTask& task) {
  return task.is_wanted() && !task.host.empty() && task.outcome.empty();
}

std::int64_t count_in(const std::map<std::string, std::int64_t>& counts, const std::string& key) {
  const auto found = counts.find(key);
  return found == counts.end() ? 0 : found->second;
}

/// "no suitable node (h1: cordoned; 5 hosts: constraint node.labels.zone==east is not met)".
Error no_suitable_node(const std::map<std::string, std::vector<std::string>>& hosts_by_reason) {
  std::vector<std::string> reasons;
  for (const auto& [reason, hosts] : hosts_by_reason) {
    if (reasons.size() == most_reasons_told) break;
    reasons.push_back((hosts.size() > 2 ? std::to_string(hosts.size()) + " hosts" : join(hosts)) +
                      ": " + reason);
  }
  return {errc::declined, "no suitable node (" + shortened(join(reasons, "; "), 200) + ")"};
}

}  // namespace

void TaskLedger::count(const Service& service, const ServiceTask& task, const TaskNeeds& needs,
                       std::int64_t amount) {
  if (!takes_room(task)) return;
  OfHost& host = hosts[task.host];
  host.reserved =
      amount > 0 ? sum(host.reserved, needs.reserved) : difference(host.reserved, needs.reserved);
  host.reserved.containers += amount;
  for (const std::string& port : needs.host_ports) host.ports[port] += amount;
  if (task.has_own_volumes) return;
  for (const std::string& volume : volumes_of(service, task, needs)) {
    if ((volumes[volume][task.host] += amount) == 0) volumes[volume].erase(task.host);
  }
}

void TaskLedger::count_all(const Service& service) {
  homes.insert(service.homes.begin(), service.homes.end());
  for (const auto& [hash, revision] : service.revisions) {
    const TaskNeeds needs = needs_of(revision);
    for (const ServiceTask& task : service.tasks) {
      if (task.revision == hash) count(service, task, needs, 1);
    }
  }
}

std::string why_excluded(const model::ServiceSettings& settings, const ServiceHost& host) {
  for (const model::Constraint& constraint : settings.constraints) {
    if (!meets_constraint(host, constraint))
      return "constraint " + constraint.text() + " is not met";
  }
  const auto runs_there = [&host](const auto& platform) {
    const auto& [system, architecture] = platform;
    return (system.empty() || system == host.system) &&
           (architecture.empty() || engine_api::image_architecture(architecture) ==
                                        engine_api::image_architecture(host.architecture));
  };
  if (settings.platforms.empty() || host.system.empty() ||
      std::ranges::any_of(settings.platforms, runs_there))
    return "";
  return "the image does not support its platform";
}

TaskScheduler::TaskScheduler(const Service& service, const model::ServiceSettings& settings,
                             const ServiceHosts& hosts, TaskLedger& ledger)
    : service_(service), settings_(settings), hosts_(hosts), ledger_(ledger) {
  for (const ServiceTask& task : service.tasks) tasks_on_[task.host] += takes_room(task) ? 1 : 0;
}

const TaskNeeds& TaskScheduler::needs(const ServiceTask& task) {
  const auto [known, is_new] = needs_.try_emplace(task.revision);
  if (is_new) known->second = needs_of(service_.revision_of(task));
  return known->second;
}

void TaskScheduler::count(const ServiceTask& task, std::int64_t amount) {
  ledger_.count(service_, task, needs(task), amount);
  if (!takes_room(task)) return;
  tasks_on_[task.host] += amount;
  if (replaced_.contains(task.serial)) replaced_on_[task.host] += amount;
}

void TaskScheduler::set_replaced(const ServiceTask& task, bool is_replaced) {
  count(task, -1);
  if (is_replaced) {
    replaced_.insert(task.serial);
  } else {
    replaced_.erase(task.serial);
  }
  count(task, 1);
}

std::string TaskScheduler::why_not(const ServiceTask& task, const ServiceHost& host) {
  if (host.presence != Presence::up) return "away";
  if (!host.is_schedulable) return "cordoned";
  const auto [exclusion, is_new] = exclusions_.try_emplace(host.name);
  if (is_new) exclusion->second = why_excluded(settings_, host);
  if (!exclusion->second.empty()) return exclusion->second;
  if (settings_.most_on_a_host > 0 && count_in(tasks_on_, host.name) >= settings_.most_on_a_host)
    return "max replicas per node limit exceeded";
  const TaskLedger::OfHost& taken = ledger_.hosts[host.name];
  const TaskNeeds& wanted = needs(task);
  const Resources free = difference(host.capacity, taken.reserved);
  if (wanted.reserved.memory_bytes > std::max<std::int64_t>(free.memory_bytes, 0))
    return "insufficient memory";
  if (wanted.reserved.nano_cpus > std::max<std::int64_t>(free.nano_cpus, 0))
    return "insufficient CPUs";
  for (const std::string& port : wanted.host_ports) {
    if (count_in(taken.ports, port) > 0) return "host-mode port " + port + " is in use";
  }
  return std::ranges::contains(task.avoids, host.name) ? "it has rejected the task" : "";
}

const TaskLedger::Primary* TaskScheduler::primary_of(const ServiceTask& task) {
  if (ledger_.primaries.empty() || task.has_own_volumes) return nullptr;
  for (const std::string& volume : volumes_of(service_, task, needs(task))) {
    if (const auto found = ledger_.primaries.find(volume); found != ledger_.primaries.end())
      return &found->second;
  }
  return nullptr;
}

bool TaskScheduler::has_lost_its_data(const ServiceTask& task) {
  const TaskLedger::Primary* const primary = primary_of(task);
  return primary != nullptr && primary->former.contains(task.host);
}

/// Empty when the task may be tried anywhere.
std::string TaskScheduler::host_of_data(const ServiceTask& task) {
  if (!has_data(task)) return "";
  if (const TaskLedger::Primary* const primary = primary_of(task)) return primary->host;
  for (const std::string& volume : volumes_of(service_, task, needs(task))) {
    const auto users = ledger_.volumes.find(volume);
    if (!task.has_own_volumes && users != ledger_.volumes.end() && !users->second.empty())
      return users->second.begin()->first;
  }
  std::string home = home_of(task);
  const auto host = hosts_.find(home);
  if (task.has_own_volumes || host == hosts_.end() || host->second.presence != Presence::up ||
      std::ranges::contains(task.avoids, home))
    return home;
  // A drain may have taken the volume away, or a user has removed it. Any other host finds that
  // out, and rejects the task unless it would have the data.
  return why_not(task, host->second).empty() ? home : "";
}

std::string TaskScheduler::home_of(const ServiceTask& task) {
  if (const TaskLedger::Primary* const primary = primary_of(task)) return primary->host;
  for (const std::string& volume : volumes_of(service_, task, needs(task))) {
    for (const auto* homes : {&service_.homes, &std::as_const(ledger_.homes)}) {
      const auto home = homes->find(home_key(volume, task));
      if (home == homes->end()) continue;
      const auto host = hosts_.find(home->second);
      if (host == hosts_.end() || host->second.presence != Presence::forgotten) return home->second;
    }
  }
  return "";
}

/// Keeps the hosts whose value of that label has the fewest tasks.
void TaskScheduler::keep_least_used(Hosts& hosts, const std::string& key) const {
  std::map<std::string, std::int64_t> tasks_by_value;
  for (const ServiceHost* host : hosts)
    tasks_by_value[host_value(*host, key)] +=
        count_in(tasks_on_, host->name) - count_in(replaced_on_, host->name);
  const std::string least = std::ranges::min_element(tasks_by_value, {}, [](const auto& each) {
                              return each.second;
                            })->first;
  std::erase_if(hosts, [&](const ServiceHost* host) { return host_value(*host, key) != least; });
}

/// Returns the names of the hosts that it has taken out. If all hosts are full, a slot that has run
/// before may still have one, so that its service stays up and can be repaired.
std::vector<std::string> TaskScheduler::leave_out_full(const ServiceTask& task,
                                                       Hosts& hosts) const {
  std::vector<std::string> full;
  for (const ServiceHost* host : hosts) {
    if (host->is_disk_full) full.push_back(host->name);
  }
  const auto is_predecessor = [&task](const ServiceTask& other) {
    return other.slot == task.slot && other.serial != task.serial && !other.host.empty();
  };
  if (full.empty() ||
      (full.size() == hosts.size() && std::ranges::any_of(service_.tasks, is_predecessor)))
    return {};
  std::erase_if(hosts, [](const ServiceHost* host) { return host->is_disk_full; });
  return full;
}

Result<std::string> TaskScheduler::choose(const ServiceTask& task,
                                          const std::vector<std::string>& only_on) {
  const std::string of_data = only_on.empty() ? host_of_data(task) : "";
  Hosts fitting;
  std::map<std::string, std::vector<std::string>> refusals;
  for (const auto& [name, host] : hosts_) {
    if ((!only_on.empty() && !std::ranges::contains(only_on, name)) ||
        (!of_data.empty() && name != of_data))
      continue;
    if (const std::string why = why_not(task, host); why.empty()) {
      fitting.push_back(&host);
    } else {
      refusals[why].push_back(name);
    }
  }
  if (only_on.empty() && of_data.empty()) {
    for (std::string& name : leave_out_full(task, fitting))
      refusals["its disk is nearly full"].push_back(std::move(name));
  }
  if (fitting.empty() && !of_data.empty()) {
    return Error(errc::declined, "its volume " + volumes_of(service_, task, needs(task)).front() +
                                     " is on " + of_data + ": " +
                                     (refusals.empty() ? "away" : refusals.begin()->first));
  }
  if (fitting.empty()) return no_suitable_node(refusals);
  for (const std::string& key : settings_.spread_over) keep_least_used(fitting, key);
  const auto best = placement::best_host(fitting, [this](const ServiceHost* host) {
    const std::int64_t replicas =
        count_in(tasks_on_, host->name) - count_in(replaced_on_, host->name);
    return std::optional(placement::HostRank{false, static_cast<std::size_t>(replicas),
                                             ledger_.hosts[host->name].reserved.containers});
  });
  return (*best)->name;
}

}  // namespace dockherd::agent
