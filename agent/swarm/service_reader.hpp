// The calls that read services and tasks. All but kept logs are in this agent's memory.
#pragma once

#include <vector>

#include "agent/controllers/services/swarm_hosts.hpp"
#include "agent/controllers/services/task_table.hpp"
#include "agent/history/kept_logs.hpp"
#include "agent/problems/problem_book.hpp"
#include "agent/swarm/service_views.hpp"
#include "agent/swarm/swarm_call.hpp"

namespace dockherd::agent {

class ServiceReader {
 public:
  ServiceReader(const Herd& herd, ServiceBook& book, SwarmHosts& hosts, TaskTable& table,
                const ProblemBook& problems, KeptLogs& kept)
      : herd_(herd), book_(book), hosts_(hosts), table_(table), problems_(problems), kept_(kept) {}

  /// For a GET below /services or /tasks.
  Result<SwarmAnswer> serve(const SwarmCall& call);
  Result<std::vector<engine_api::TaskLog>> logs_for(const SwarmCall& call);
  asio::awaitable<std::vector<engine_api::TaskLog>> kept_logs_for(SwarmCall call);
  KeptLogs& kept_logs() { return kept_; }
  /// Valid until the agent next waits.
  Result<const ServiceBook::Entry*> find_service(const SwarmCall& call,
                                                 const std::string& reference) const;

 private:
  json view_of(const SwarmCall& call, const Service& service) const;
  ShownTask show(const Service& service, const ServiceTask& task, const ServiceHosts& hosts) const;
  std::vector<ShownTask> tasks_of(const Service& service, const ServiceHosts& hosts) const;
  Result<ShownTask> find_task(const SwarmCall& call, const ServiceHosts& hosts) const;
  Result<SwarmAnswer> list_services(const SwarmCall& call);
  Result<SwarmAnswer> list_tasks(const SwarmCall& call);

  const Herd& herd_;
  ServiceBook& book_;
  SwarmHosts& hosts_;
  TaskTable& table_;
  const ProblemBook& problems_;
  KeptLogs& kept_;
};

}  // namespace dockherd::agent
