// Services and tasks as Swarm mode's API shows them. Pure.
#pragma once

#include <string>

#include "agent/controllers/services/service.hpp"
#include "agent/controllers/services/service_host.hpp"
#include "agent/controllers/services/task_report.hpp"
#include "model/history.hpp"
#include "model/service_settings.hpp"

namespace dockherd::agent {

/// A task with what is known of it. Borrows all.
struct ShownTask {
  const Service& service;
  const ServiceTask& task;
  const TaskReport* report;  ///< The last one, or null.
  const ServiceHosts& hosts;
  /// Its host has left in good order, but for longer than an upgrade takes.
  bool is_on_missing_host = false;

  std::string state() const;
  std::string desired_state() const;
  std::string error() const;
  bool is_on_lost_host() const;
};

/// The members that all objects have.
json swarm_object(const std::string& id, std::int64_t index, std::int64_t created,
                  std::int64_t updated);

json service_view(const Service& service);
json task_view(const ShownTask& shown);
/// Of a task of which only the log is left.
json removed_task_view(const model::KeptLog& log);
/// The member ServiceStatus.
json service_status(const model::ServiceSettings& settings, const std::vector<ShownTask>& tasks);

/// Without those of slots that were scaled away, and of an earlier service of that name: clients
/// expect them to vanish.
std::vector<const ServiceTask*> tasks_to_show(const Service& service);

}  // namespace dockherd::agent
