#include "agent/controllers/jobs/task_creator.hpp"

#include <algorithm>

#include "agent/controllers/jobs/task_container.hpp"
#include "agent/controllers/workloads/cluster.hpp"
#include "agent/state/host_daemon.hpp"
#include "placement/volume_home.hpp"

namespace dockherd::agent {

namespace {

/// Whether all tasks share the volume, which is so when its name has no {n}.
bool is_of_all_tasks(const Job& job, const std::string& volume) {
  json body = job.container;
  const auto rules = placement::read_create_rules(body);
  return rules && std::count(rules->volumes.begin(), rules->volumes.end(), volume) > 0;
}

}  // namespace

asio::awaitable<Result<void>> TaskCreator::check_volumes(const Job& job,
                                                         const Attempt& attempt) const {
  json body = task_body(job, attempt);
  const auto all = placement::read_create_rules(body);
  if (!all) co_return all.error();
  placement::CreateRules rules;
  for (const std::string& volume : all->volumes) {
    if (volume != task_name(job, attempt) && volume != shared_volume_of(job.cluster_id))
      rules.volumes.push_back(volume);
  }
  if (rules.volumes.empty()) co_return Result<void>();
  rules.constraints = all->constraints;
  rules.whitelists = all->whitelists;

  const std::string first = rules.volumes.front();
  const NodeId self = herd_.self();
  BulkPlan plan;
  if (auto done = co_await chooser_.choose(plan, std::move(rules), json::object(), "",
                                           engine_api::Ties::volumes_and_networks);
      !done)
    co_return done.error();
  if (plan.not_eligible.contains(self)) co_return Error(errc::declined, plan.not_eligible[self]);

  if (all->has_own_rules()) co_return Result<void>();
  // Tasks that begin at the same moment must not create a new volume on several hosts.
  const HostDaemon own = daemons_.own();
  const auto here = co_await own.find("/volumes/" + first);
  if (!here) co_return here.error();
  if (!here->is_null() || !is_of_all_tasks(job, first)) co_return Result<void>();
  std::vector<std::string> hosts;
  for (const NodeId& node : plan.eligible.value_or(std::set<NodeId>())) {
    if (const NodeStatus* status = herd_.nodes.find(node); status && status->is_after_0_1)
      hosts.push_back(status->hostname);
  }
  const std::string home = placement::home_among(hosts, first);
  if (home == own.name()) co_return Result<void>();
  co_return Error(errc::declined, "the new volume " + first + " is created on " + home);
}

}  // namespace dockherd::agent
