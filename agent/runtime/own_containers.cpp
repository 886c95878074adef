#include "agent/runtime/own_containers.hpp"

#include "base/move_names.hpp"
#include "base/object_text.hpp"
#include "base/service_names.hpp"
#include "base/workload_names.hpp"
#include "docker_client/docker_codec.hpp"
#include "placement/limit_labels.hpp"

namespace dockherd::agent {

OwnContainer own_container(const docker_client::ContainerSummary& summary, std::string_view name) {
  const auto label = [&summary](std::string_view key) {
    const auto found = summary.labels.find(std::string(key));
    return found == summary.labels.end() ? "" : found->second;
  };
  const auto entry = ObjectText::sliced(summary.raw);
  const std::string command = entry ? string_of(entry->find("Command")).value_or("") : "";
  OwnContainer container{
      summary.id, label(trust::owner_label),
      summary.state == "running" || summary.state == "restarting" || summary.state == "paused"};
  // Users choose their containers' names, labels and commands, so these count only for containers
  // without an owner.
  container.is_managed = !container.owner.empty() ||
                         !(summary.labels.contains(placement::pinned_label) ||
                           serves_a_move(name, label(move_label)) ||
                           placement::is_herds_program(command.substr(0, command.find(' '))));
  container.is_task = is_task(name, label(task_label));
  return container;
}

asio::awaitable<Result<std::vector<OwnContainer>>> OwnContainers::list() const {
  const auto list =
      co_await daemons_.hosts().own_list(true, herd_.clock.now() + herd_.settings.task_timeout);
  if (!list) co_return list.error();
  const auto summaries = docker_client::decode_container_list(*list->text);
  if (!summaries) co_return summaries.error();
  std::vector<OwnContainer> containers;
  for (const auto& summary : *summaries) {
    OwnContainer& added =
        containers.emplace_back(own_container(summary, herd_.name_of(summary.id)));
    // Operators choose their labels, and must not get out of a drain by them.
    if (summary.labels.contains(global_service_label) && herd_.is_admins(added.owner))
      added.is_managed = false;
  }
  co_return containers;
}

asio::awaitable<Result<void>> OwnContainers::act_on(std::string id,
                                                    ContainerOperation operation) const {
  ContainerAction action;
  action.operation = operation;
  const HostDaemon own = daemons_.own();
  const auto inspection = co_await own.inspect(id);
  if (inspection && has_grace(operation))
    action.timeout = std::min(stop_timeout_of(*inspection), longest_forced_grace).count();
  action.ids.push_back(std::move(id));
  const TimePoint deadline = herd_.clock.now() + herd_.settings.longest_act + extra_time(action);
  const ActionReply reply = co_await executor_.act(std::move(action), deadline);
  if (reply.status < 400) co_return Result<void>();
  if (reply.status == 502) co_return Error(errc::daemon_lost, error_in(reply.body));
  co_return Error(reply.status == 504 ? errc::timeout : errc::docker_refused, error_in(reply.body));
}

}  // namespace dockherd::agent
