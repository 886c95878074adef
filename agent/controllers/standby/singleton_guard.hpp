// Keeps a singleton service from running twice. Its task runs only while this host renews the
// service's SingletonRecord, with the same Lease and Fence that guard volumes.
#pragma once

#include "agent/controllers/leader.hpp"
#include "agent/controllers/services/service_book.hpp"
#include "agent/controllers/services/task_plan.hpp"
#include "agent/controllers/standby/fence.hpp"
#include "agent/controllers/standby/lease.hpp"
#include "agent/controllers/standby/singleton_record.hpp"

namespace dockherd::agent {

class SingletonGuard {
 public:
  SingletonGuard(Herd& herd, Store& store, const Daemons& daemons, ServiceBook& services,
                 Fence& fence, const Leader& leader, ControlLoop& loop);

  /// See TaskRunner::StartGate.
  std::string why_blocked(const Service& service, const ServiceTask& task) const;

 private:
  struct OwnTask {
    std::string id, service;
    Lease lease = {};
    std::optional<TimePoint> renewed = {};  // By this agent.
    /// A move keeps the task, and so shares the lease with another host for a moment.
    TimePoint may_run_elsewhere_until = {};
  };
  struct Observed {
    SingletonRecord record;
    TimePoint since;
  };

  void observe_records();
  SingletonRecord record_of(const std::string& service) const;
  std::chrono::seconds lease_time_for(const std::string& service) const;
  bool needs_lease(const TaskContainer& container) const;
  void watch_for_move(OwnTask& task, const std::string& container_name) const;
  void find_own_tasks();
  std::optional<Duration> reconcile();
  void renew_if_due(const std::shared_ptr<OwnTask>& task);
  void enforce_leases();
  bool is_confirmed_unused(const std::string& service) const;
  void remove_unused_records();
  asio::awaitable<bool> may_take_over(std::shared_ptr<OwnTask> task, Observed holder);
  asio::awaitable<Result<void>> renew(std::shared_ptr<OwnTask> task);
  asio::awaitable<Result<void>> stop(std::string container, std::chrono::seconds grace);

  Herd& herd_;
  Store& store_;
  const Daemons& daemons_;
  ServiceBook& services_;
  Fence& fence_;
  const Leader& leader_;
  ControlLoop& loop_;
  ControlLoop::Controller& controller_;
  std::set<std::string> singletons_;                       // Names of services.
  std::map<std::string, Observed> records_;                // By service.
  std::map<std::string, TaskContainer> containers_;        // Those with the label, by id.
  std::map<std::string, std::shared_ptr<OwnTask>> tasks_;  // By id.
};

}  // namespace dockherd::agent
