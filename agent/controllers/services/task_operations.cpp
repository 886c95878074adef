#include "agent/controllers/services/task_operations.hpp"

#include <fmt/format.h>
#include <algorithm>

#include "agent/controllers/services/new_volumes.hpp"
#include "agent/controllers/services/service_networks.hpp"
#include "agent/controllers/services/task_hooks.hpp"
#include "agent/controllers/services/task_output.hpp"
#include "agent/controllers/services/task_scheduler.hpp"
#include "agent/controllers/services/task_socket.hpp"
#include "agent/controllers/workloads/owners.hpp"
#include "agent/runtime/replace/same_image.hpp"
#include "base/move_names.hpp"
#include "base/project_labels.hpp"
#include "base/service_names.hpp"
#include "base/text.hpp"
#include "engine_api/images/architecture.hpp"
#include "model/service_extensions.hpp"
#include "trust/sealed_data.hpp"

namespace dockherd::agent {

namespace {

/// A pull goes on meanwhile, and the task can be stopped between two waits.
constexpr std::chrono::seconds longest_pull_wait{2};
constexpr std::chrono::minutes longest_post_start{5};
constexpr std::chrono::minutes max_wait_for_list{1};
constexpr std::chrono::milliseconds list_retry_interval{200};

json hooks_of(const TaskOrder& order) {
  if (order.service == nullptr) return {};
  return model::extension_json(order.service->revision_of(order.task).service_labels,
                               model::hooks_extension);
}

bool has_answered(const std::vector<placement::HostFacts>& facts, const std::string& host) {
  const auto found = std::ranges::find(facts, host, &placement::HostFacts::name);
  return found != facts.end() && found->daemon_up && !found->is_silent;
}

/// A move knows only the rules in a container's labels.
void write_allowed_hosts(const model::ServiceSettings& settings, const ServiceHosts& hosts,
                         json& labels) {
  constexpr const char* label = "com.docker.swarm.whitelists";
  std::vector<std::string> allowed;
  for (const auto& [name, host] : hosts) {
    if (why_excluded(settings, host).empty()) allowed.push_back(name);
  }
  if (allowed.size() == hosts.size()) {
    labels.erase(label);
  } else if (!allowed.empty()) {
    labels[label] = dump_json(json::array({"node==" + join(allowed, "|")}));
  }
}

}  // namespace

asio::awaitable<Result<void>> TaskOperations::carry_out(TaskOrder order, TaskRejection& rejection) {
  const HostDaemon own = daemons_.own();
  Result<void> done;
  if (order.step == TaskStep::prepare) co_return co_await prepare(order);
  if (order.step == TaskStep::create) done = co_await create(order, rejection);
  if (order.step == TaskStep::start) done = co_await start(order);
  if (order.step == TaskStep::publish)
    done =
        co_await own.tell(order.container.id, "rename?name=" + order.service->name_of(order.task));
  if (order.step == TaskStep::stop_unhealthy) done = co_await stop(order);
  if (order.step == TaskStep::shut_down) done = co_await shut_down(order);
  using engine_api::ContainerChange;
  ContainerChange change = ContainerChange::touched;
  if (done && order.step == TaskStep::stop_unhealthy) change = ContainerChange::stopped;
  if (done && order.step == TaskStep::shut_down) change = ContainerChange::removed;
  if (!order.container.id.empty()) daemons_.hosts().changed(order.container.id, change);
  co_return done;
}

asio::awaitable<void> TaskOperations::wait_until_listed() {
  const TimePoint deadline = herd_.clock.now() + max_wait_for_list;
  while (herd_.clock.now() < deadline) {
    if (const auto listed = co_await executor_.watcher().catch_up(deadline); listed) co_return;
    co_await herd_.clock.sleep_for(list_retry_interval);
  }
}

Result<docker_client::Headers> TaskOperations::registry_headers(const TaskOrder& order) const {
  const Service& service = *order.service;
  const std::string image = service.revision_of(order.task).task.image;
  if (service.sealed.is_null() || registry_of(image) != service.registry)
    return docker_client::Headers();
  const auto credentials = trust::unseal(service.sealed, keys_);
  if (!credentials)
    return Error(errc::declined, "the registry's credentials: " + credentials.error().message);
  return docker_client::Headers{{"X-Registry-Auth", *credentials}};
}

asio::awaitable<Result<void>> TaskOperations::prepare(const TaskOrder& order) {
  if (auto checked = co_await secrets_.check(order.service, order.task); !checked)
    co_return checked;
  const std::string image = order.service->revision_of(order.task).task.image;
  const auto known = co_await image_searches_.run(order.task.revision, find_image(order));
  if (!known) co_return known.error();
  if (!known->name.empty()) co_return Result<void>();
  const auto headers = registry_headers(order);
  if (!headers) co_return headers.error();
  auto pulled =
      co_await executor_.puller().pull(image, *headers, herd_.clock.now() + longest_pull_wait);
  if (pulled) co_return pulled;
  co_return Error(pulled.error().code, "No such image: " + image + ": " + pulled.error().message);
}

/// The herd's copy of an image may have another name; see bring_image_to().
asio::awaitable<Result<TaskOperations::FoundImage>> TaskOperations::find_image(
    const TaskOrder& order) {
  const std::string image = order.service->revision_of(order.task).task.image;
  const auto deployed =
      co_await pins_.resolve(image_reference_of(order.service->revision_of(order.task).task));
  if (!deployed) co_return deployed.error();
  std::vector<std::string> names{*deployed, digest_alias_of(image)};
  std::erase(names, "");
  for (const auto& [key, group] : volumes_.all()) {
    for (const GroupContainer& container : group->containers) {
      if (container.service == order.service->name && container.image == image)
        names.push_back(moved_image_name(container.image_id));
    }
  }
  const HostDaemon own = daemons_.own();
  FoundImage found;
  for (const std::string& name : names) {
    auto inspection = co_await own.inspect_image(name);
    if (!inspection) co_return inspection.error();
    if (inspection->is_null()) continue;
    found = {name, *std::move(inspection)};
    break;
  }
  co_return found;
}

/// Another service's use counts, too: it would take an empty volume from this task for its own.
bool TaskOperations::must_exist(const TaskOrder& order, const std::string& volume) const {
  const auto has_it_here = [&](const auto& each) {
    const Service& other = *each.second.service;
    const auto home = other.homes.find(volume);
    return other.volumes_in_use.contains(volume) && home != other.homes.end() &&
           home->second == herd_.settings.hostname;
  };
  return order.service->volumes_in_use.contains(home_key(volume, order.task)) ||
         std::ranges::any_of(services_.all(), has_it_here);
}

/// Docker would silently replace a volume that was lost with a disk, or pruned, by an empty one.
asio::awaitable<Result<void>> TaskOperations::check_volumes_exist(const TaskOrder& order, json body,
                                                                  TaskRejection& rejection) {
  const auto rules = placement::read_create_rules(body);
  if (!rules) co_return Result<void>();
  const HostDaemon own = daemons_.own();
  for (const std::string& name : rules->volumes) {
    const GroupVersion group = order.task.has_own_volumes ? nullptr : volumes_.with_volume(name);
    const bool awaits_restore = group != nullptr && !group->wanted.backup.empty() &&
                                group->primary != herd_.settings.hostname &&
                                herd_.nodes.named(group->primary).empty();
    if (!awaits_restore && !must_exist(order, name)) continue;
    const auto volume = co_await own.find("/volumes/" + name);
    if (!volume) co_return volume.error();
    if (!volume->is_null()) continue;
    rejection.is_of_data = true;
    if (awaits_restore)
      co_return Error(
          errc::declined,
          fmt::format("its volume {0} was on {1}. To restore a backup: dockherd volume restore {0}",
                      name, group->primary));
    co_return Error(errc::declined,
                    fmt::format("its volume {0} is missing. To restore a backup: dockherd volume "
                                "restore {0}. To start with an empty one: docker volume create {0}",
                                name));
  }
  co_return Result<void>();
}

/// Fails when the task would get an empty volume here, in place of one on another host.
asio::awaitable<Result<engine_api::HostChoice>> TaskOperations::find_volumes(
    const TaskOrder& order, TaskRejection& rejection) {
  // Only a host that answers can say that it has the volumes.
  const ServiceHosts hosts = order.task.data_on.empty() ? ServiceHosts() : hosts_.all();
  const auto last = hosts.find(order.task.data_on);
  if (last != hosts.end() &&
      (last->second.presence == Presence::away || last->second.presence == Presence::lost)) {
    rejection.is_of_data = true;
    co_return Error(errc::declined, "its volumes were on " + last->first + ", which is away");
  }
  placement::CreateRules rules;
  if (!order.task.has_own_volumes) {
    const TaskNeeds needs = needs_of(order.service->revision_of(order.task));
    rules.volumes = volumes_of(*order.service, order.task, needs);
    std::erase_if(rules.volumes, [](const std::string& each) { return each.starts_with('/'); });
    rules.folders = needs.folders;
    if (const auto obstacle = volumes_.obstacle_to(rules.volumes)) {
      rejection.is_of_data = true;
      if (!obstacle->primary.empty()) rejection.only_on.push_back(obstacle->primary);
      co_return Error(errc::declined, obstacle->why);
    }
    // Their record has decided, and a failover must not wait for hosts that are silent.
    const auto is_guarded = [this](const std::string& each) {
      const GroupVersion group = volumes_.with_volume(each);
      return group != nullptr && group->guards;
    };
    std::erase_if(rules.volumes, is_guarded);
  }
  if (rules.volumes.empty() && rules.folders.empty()) co_return engine_api::HostChoice();
  const json body = json::object();
  auto choice = co_await finder_.find(std::move(rules), body, "");
  const bool may_have_them = last != hosts.end() && last->second.presence == Presence::up;
  if (choice && may_have_them && !has_answered(choice->facts, last->first)) {
    rejection.is_of_data = true;
    co_return Error(errc::declined, "its volumes were on " + last->first + ", which is silent");
  }
  if (choice && std::ranges::contains(choice->eligible, daemons_.hosts().self().view.id))
    co_return choice;
  rejection.is_of_data = true;
  if (!choice) co_return choice;
  std::string why = "its volumes are elsewhere";
  for (const placement::HostFacts& host : choice->facts) {
    if (std::ranges::contains(choice->eligible, host.id)) rejection.only_on.push_back(host.name);
  }
  for (const auto& refusal : choice->refusals) {
    if (refusal.host == herd_.settings.hostname) why = refusal.reason;
  }
  co_return Error(errc::declined, std::move(why));
}

json TaskOperations::body_for(const TaskOrder& order) {
  const ServiceHosts hosts = hosts_.all();
  json body = service_task_body({*order.service, order.task, hosts.at(herd_.settings.hostname)},
                                order.settings);
  write_allowed_hosts(order.settings, hosts, body["Labels"]);
  return body;
}

void TaskOperations::refresh_rules(const std::string& name, json& labels) {
  const std::string task = find_text(labels, swarm_task_label);
  const ServiceBook::Entry* const entry = services_.find(name.substr(0, name.find('.')));
  if (entry != nullptr && is_service_task(name, task) &&
      std::ranges::contains(entry->service->tasks, task, &ServiceTask::id))
    write_allowed_hosts(entry->service->spec.settings, hosts_.all(), labels);
}

asio::awaitable<Result<void>> TaskOperations::create(const TaskOrder& order,
                                                     TaskRejection& rejection) {
  const Service& service = *order.service;
  const TaskRevision& revision = service.revision_of(order.task);
  if (revision.has_ingress_ports() && !ingress_.is_open()) {
    const std::string why = ingress_.failure();
    co_return Error(errc::declined, "this host has no ingress for published ports (" +
                                        (why.empty() ? "dockherd-net is not running" : why) +
                                        "); mode=host needs none");
  }
  if (auto brought =
          co_await network_checks_.run(order.task.revision, provide_networks(daemons_, revision));
      !brought)
    co_return brought;
  const auto choice = co_await find_volumes(order, rejection);
  if (!choice) co_return choice.error();
  auto headers = registry_headers(order);
  CreateOneAction action;
  action.name = service.name_of(order.task).append(order.task.starts_first ? starting_suffix : "");
  action.body = body_for(order);
  label_new_volumes(action.body, choice->rules.volumes, choice->facts, herd_.clock.wall_now());
  // A singleton's lease may end while it is being created, so its start is a step of its own.
  action.start = !order.settings.is_one_off && !order.settings.is_singleton;
  action.was_accepted = !revision.checks_owners;
  if (auto exist = co_await check_volumes_exist(order, action.body, rejection); !exist)
    co_return exist;
  const auto image = co_await image_searches_.run(order.task.revision, find_image(order));
  if (!image) co_return image.error();
  if (!image->name.empty()) {
    action.body["Image"] = image->name;
    check_health_early(action.body, image->inspection);
  }
  if (const auto logs = co_await log_rotation_.defaults(find_text(action.body, "Image")); logs)
    add_log_rotation(action.body, *logs);
  if (headers) action.headers = *std::move(headers);
  action.agent_mounts = TaskSecrets::mounts_of(files_of(revision, order.task));
  // Programs in Compose files expect to see all containers. Those of a stack, and those that run on
  // every host, expect only their host's.
  const bool sees_the_herd =
      revision.service_labels.contains(compose_project_label) && !revision.is_global;
  if (const std::string& socket =
          sees_the_herd ? herd_.settings.herd_socket : herd_.settings.manager_socket;
      !socket.empty() && herd_.is_admins(revision.owner)) {
    for (json& mount : take_socket_mounts(action.body, socket))
      action.agent_mounts.push_back(std::move(mount));
  }
  const trust::Principal owner = principal_of(herd_, revision.owner);
  if (!owner.name.empty()) action.user = owner;
  const auto grant = co_await quotas_.claim(owner, action.body, 1);
  if (!grant) co_return grant.error();
  const auto id = co_await executor_.create_here(std::move(action));
  if (!id) co_return id.error();
  warn_if_other_image(order, *id, image->inspection);
  if (!choice->facts.empty()) {
    const auto warnings = co_await finder_.settle(*choice, herd_.settings.hostname);
    herd_.warn_of(*id, revision.owner, fault_kinds::volumes, join(warnings, "; "));
  }
  if (order.settings.is_singleton) co_return Result<void>();
  co_return co_await after_start(order, *id);
}

/// A container whose hook fails is removed, so that it gets no clients.
asio::awaitable<Result<void>> TaskOperations::after_start(const TaskOrder& order,
                                                          std::string container) {
  const HostDaemon own = daemons_.own();
  auto done = co_await run_hooks(herd_.clock, own, hooks_of(order), "PostStart", container,
                                 longest_post_start);
  if (done) co_return done;
  co_await daemons_.api().keep_log(container);
  co_await own.discard(container);
  daemons_.hosts().changed(container, engine_api::ContainerChange::removed);
  co_return done;
}

asio::awaitable<Result<void>> TaskOperations::start(const TaskOrder& order) {
  if (auto provided = co_await secrets_.provide(order.service, order.task); !provided)
    co_return provided;
  ContainerAction action;
  action.operation = ContainerOperation::start;
  action.ids.push_back(order.container.id);
  const ActionReply reply =
      co_await executor_.act(std::move(action), herd_.clock.now() + herd_.settings.longest_act);
  if (reply.status < 400) co_return co_await after_start(order, order.container.id);
  // A container refers to its networks by id. After a prune it can only be created again.
  if (reply.status == 404) {
    const HostDaemon own = daemons_.own();
    co_await daemons_.api().keep_log(order.container.id);
    co_await own.remove("/containers/" + order.container.id);
  }
  co_return Error(errc::docker_refused, error_in(reply.body));
}

asio::awaitable<Result<void>> TaskOperations::stop(const TaskOrder& order) {
  const HostDaemon own = daemons_.own();
  const auto grace = std::chrono::ceil<std::chrono::seconds>(order.settings.stop_grace);
  if (auto done = co_await run_hooks(herd_.clock, own, hooks_of(order), "PreStop",
                                     order.container.id, order.settings.stop_grace);
      !done)
    herd_.log->warn("stopping a task anyway name={} error={}", order.container.name,
                    loggable(done.error().message, 256));
  const auto stopped =
      co_await own.tell(order.container.id, "stop?t=" + std::to_string(grace.count()));
  if (!stopped && stopped.error().docker_status != 404) co_return stopped;
  co_return Result<void>();
}

/// Takes the container out of names and ingress, and waits until no client is connected to it, for
/// its grace period at most. Where that fails, it is stopped all the same.
asio::awaitable<void> TaskOperations::let_clients_finish(const TaskOrder& order) {
  const HostDaemon own = daemons_.own();
  const TaskContainer& container = order.container;
  if (!is_leaving(container.name, container.id)) {
    co_await own.tell(container.id, "rename?name=" + leaving_name(container.name, container.id));
    daemons_.hosts().changed(container.id, engine_api::ContainerChange::touched);
  }
  co_await drain_.drain_leaving(container.id, order.settings.stop_grace);
}

asio::awaitable<Result<void>> TaskOperations::shut_down(const TaskOrder& order) {
  const HostDaemon own = daemons_.own();
  const TaskContainer& container = order.container;
  if (container.runs() && order.task.drains && !container.addresses.empty())
    co_await let_clients_finish(order);
  // Most of the log is read while the task still runs, as its successor may wait for its removal.
  if (container.runs()) co_await daemons_.api().keep_log(container.id);
  Result<void> done;
  if (container.runs()) done = co_await stop(order);
  if (done) co_await daemons_.api().keep_log(container.id);
  // The helper goes first, so that it is found again when the agent ends in between.
  if (done && order.task.drains) done = co_await drain_.remove_helper(container.id);
  if (done) done = co_await own.discard(container.id);
  co_return done;
}

asio::awaitable<std::string> TaskOperations::read_output(std::string container) {
  const HostDaemon own = daemons_.own();
  const auto log = co_await own.get("/containers/" + container + "/logs?stdout=1&stderr=1&tail=20");
  const auto inspection = co_await own.inspect(container);
  co_return task_output(log ? *log : "", inspection ? *inspection : json());
}

void TaskOperations::warn_if_other_image(const TaskOrder& order, const std::string& container,
                                         const json& image) {
  const Service& service = *order.service;
  const TaskRevision& revision = service.revision_of(order.task);
  const ImageReference deployed = image_reference_of(revision.task);
  if (!deployed.pin.empty() && service.release.revision == order.task.revision &&
      !deployed.matches(image) && !engine_api::has_several_architectures(daemons_.hosts().nodes()))
    herd_.warn_of(container, revision.owner, fault_kinds::image,
                  "no host has the image of its release, so it runs the current " + deployed.name);
}

}  // namespace dockherd::agent
