// Carries out the steps of task_plan on this host's daemon.
#pragma once

#include <memory>
#include <optional>

#include "agent/claims/quota_arbiter.hpp"
#include "agent/controllers/services/log_rotation.hpp"
#include "agent/controllers/services/pinned_images.hpp"
#include "agent/controllers/services/swarm_hosts.hpp"
#include "agent/controllers/services/task_plan.hpp"
#include "agent/controllers/services/task_secrets.hpp"
#include "agent/runtime/action_executor.hpp"
#include "agent/runtime/client_drain.hpp"
#include "agent/runtime/volume_book.hpp"
#include "base/shared_calls.hpp"
#include "engine_api/containers/host_finder.hpp"

namespace dockherd::agent {

/// One step, with copies of all that it needs.
struct TaskOrder {
  TaskStep step = TaskStep::none;
  std::shared_ptr<const Service> service;  ///< Null for a container whose task is not known.
  ServiceTask task;
  model::ServiceSettings settings;
  TaskContainer container;
};

class TaskOperations {
 public:
  TaskOperations(Herd& herd, const Daemons& daemons, ActionExecutor& executor,
                 IngressService& ingress, engine_api::HostFinder& finder, QuotaArbiter& quotas,
                 const HelperContainers& helpers, SwarmHosts& hosts, TaskSecrets& secrets,
                 const trust::HerdKeys& keys, const VolumeBook& volumes, PinnedImages& pins,
                 const ServiceBook& services, ClientDrain& drain)
      : herd_(herd),
        daemons_(daemons),
        executor_(executor),
        ingress_(ingress),
        finder_(finder),
        quotas_(quotas),
        drain_(drain),
        hosts_(hosts),
        secrets_(secrets),
        keys_(keys),
        volumes_(volumes),
        pins_(pins),
        services_(services),
        log_rotation_(herd, daemons, helpers) {}

  /// Fails with image_pulling while the image is on its way. `rejection` outlives the call, and is
  /// told when the task's volumes are elsewhere.
  asio::awaitable<Result<void>> carry_out(TaskOrder order, TaskRejection& rejection);
  /// Waits until this agent's list of containers shows the changes that it has heard of. Gives up
  /// after a minute.
  asio::awaitable<void> wait_until_listed();
  /// See task_output(). Leaves out what the daemon does not provide.
  asio::awaitable<std::string> read_output(std::string container);
  /// See PlanReader::RuleRefresher. Constraints and hosts change while a task keeps running.
  void refresh_rules(const std::string& name, json& labels);

 private:
  struct FoundImage {
    std::string name;  // Empty: this host does not have it.
    json inspection;
  };

  Result<docker_client::Headers> registry_headers(const TaskOrder& order) const;
  void warn_if_other_image(const TaskOrder& order, const std::string& container, const json& image);
  json body_for(const TaskOrder& order);
  bool must_exist(const TaskOrder& order, const std::string& volume) const;
  asio::awaitable<Result<void>> prepare(const TaskOrder& order);
  asio::awaitable<Result<FoundImage>> find_image(const TaskOrder& order);
  asio::awaitable<Result<void>> check_volumes_exist(const TaskOrder& order, json body,
                                                    TaskRejection& rejection);
  asio::awaitable<Result<engine_api::HostChoice>> find_volumes(const TaskOrder& order,
                                                               TaskRejection& rejection);
  asio::awaitable<Result<void>> create(const TaskOrder& order, TaskRejection& rejection);
  asio::awaitable<Result<void>> start(const TaskOrder& order);
  asio::awaitable<Result<void>> after_start(const TaskOrder& order, std::string container);
  asio::awaitable<Result<void>> stop(const TaskOrder& order);
  asio::awaitable<void> let_clients_finish(const TaskOrder& order);
  asio::awaitable<Result<void>> shut_down(const TaskOrder& order);

  Herd& herd_;
  const Daemons& daemons_;
  ActionExecutor& executor_;
  IngressService& ingress_;
  engine_api::HostFinder& finder_;
  QuotaArbiter& quotas_;
  ClientDrain& drain_;
  SwarmHosts& hosts_;
  TaskSecrets& secrets_;
  const trust::HerdKeys& keys_;
  const VolumeBook& volumes_;
  PinnedImages& pins_;
  const ServiceBook& services_;
  LogRotation log_rotation_;
  // The replicas of a service begin together, and an image's inspection is slow with containerd.
  SharedCalls<FoundImage> image_searches_;
  SharedCalls<void> network_checks_;
};

}  // namespace dockherd::agent
