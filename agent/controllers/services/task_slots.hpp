// The wanted tasks of a service by slot, and the ways to change them. A slot has one task, and
// during an update also its successor. Pure.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "agent/controllers/services/service_host.hpp"
#include "agent/controllers/services/start_order.hpp"
#include "agent/controllers/services/task_scheduler.hpp"

namespace dockherd::agent {

/// What the leader sees. Borrows the hosts.
struct ServiceFacts {
  const ServiceHosts& hosts;
  SeeTask seen;
  std::int64_t now = 0;    ///< Milliseconds since 1970.
  std::uint64_t seed = 0;  ///< For the ids of new tasks.
  FindService find = [](const std::string&) { return nullptr; };
  bool is_deploying = false;  ///< A release of the service's project is in progress.
};

/// The number of a slot; in a global service 0 and the host.
using SlotKey = std::pair<std::int64_t, std::string>;

inline SlotKey slot_of(const ServiceTask& task) {
  return {task.slot, task.slot == 0 ? task.host : ""};
}

/// Borrows its arguments. The service's tasks are in the ledger already.
class TaskSlots {
 public:
  using Tasks = std::vector<ServiceTask*>;  ///< The predecessor comes first.

  TaskSlots(Service& planned, const ServiceFacts& known, TaskLedger& ledger);

  /// A task that is not in the service yet, and has no host.
  ServiceTask new_task(const SlotKey& slot, const std::string& revision) const;
  /// Gives it a host, or notes why there is none. With `only_on`, one of those.
  bool place(ServiceTask& task, std::vector<std::string> only_on = {});
  ServiceTask& add(ServiceTask task);
  void stop(ServiceTask& task);
  /// Changes a task's host or outcome, and keeps the counts right.
  void change(ServiceTask& task, const std::function<void()>& edit);

  /// Whether a container of the slot may still run on a host that is not lost.
  bool has_stopping(const SlotKey& slot) const { return stopping_.contains(slot); }
  Presence presence_of(const ServiceTask& task) const;
  /// Whether it has an outdated revision, a host that it may no longer be on, or namespaces that
  /// its partner has left.
  bool is_due(const ServiceTask& task) const;
  /// Whether it must not start before other services are ready.
  bool is_held_back(const ServiceTask& task) const {
    return !service.waits_for.empty() && task.revision == service.revision;
  }
  /// Asks for another plan after that time.
  void plan_again(Duration delay) { again = std::min(again.value_or(delay), delay); }

  Service& service;
  const ServiceFacts& facts;
  const model::ServiceSettings settings;
  TaskScheduler scheduler;
  std::map<SlotKey, Tasks> all;  ///< A slot stays when its last task is stopped.
  std::optional<Duration> again;

 private:
  /// Null when the service shares no namespaces, or no task of its partner runs.
  const Partner* partner_of(const ServiceTask& task) const;

  std::set<SlotKey> stopping_;
  std::string partner_service_;
  std::vector<Partner> partners_;
};

}  // namespace dockherd::agent
