#include "agent/api/move_service.hpp"

#include "agent/claims/user_rules.hpp"
#include "agent/controllers/drain/host_switch.hpp"
#include "agent/controllers/drain/move_lists.hpp"
#include "agent/controllers/drain/rebalancer.hpp"
#include "agent/runtime/own_containers.hpp"
#include "agent/runtime/replace/move_preview.hpp"
#include "agent/runtime/replace/mover.hpp"
#include "agent/runtime/replace/unused_volumes.hpp"
#include "engine_api/herd/owned_view.hpp"
#include "http_api/responses.hpp"
#include "trust/ownership.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds drained_look{100};

ActionReply cannot_move(const std::string& hostname) {
  return http_api::error_reply(Error(
      errc::declined, "the agent of " + hostname + " is too old to move containers: upgrade it"));
}

Error unknown_container(const std::string& reference) {
  return {errc::not_found, engine_api::no_such_container(reference)};
}

json own_rows(const Herd& herd, const Mover& mover, MoveOperation operation,
              const trust::Principal& user) {
  const bool sees_all =
      user.role != trust::Role::operator_ || user.name == herd.settings.host_owner;
  json rows = json::array();
  if (operation == MoveOperation::list) {
    for (const MoveStatus& move : mover.list()) {
      if (sees_all || move.owner == user.name) rows.push_back(move.row(herd.clock.now()));
    }
    return rows;
  }
  for (const auto& [id, faults] : herd.faults) {
    for (const auto& [kind, fault] : faults) {
      if (!sees_all && fault.owner != user.name) continue;
      rows.push_back({{"id", id},
                      {"name", herd.name_of(id)},
                      {"host", herd.settings.hostname},
                      {"kind", kind},
                      {"text", fault.text}});
    }
  }
  return rows;
}

}  // namespace

asio::awaitable<void> MoveService::uncordoned(bool was_out) {
  ++herd_.returns;
  if (was_out) mover_.cancel_waiting();
  co_await host_switch_.switch_on();
}

asio::awaitable<void> MoveService::drain_before_stop(TimePoint deadline) {
  MoveAction drain;
  // The host comes back, so its unused volumes and networks are to stay.
  // A drain without a subject does not touch them.
  drain.operation = MoveOperation::drain;
  drain.eviction = Eviction::move;
  co_await set_schedulable(false);
  co_await begin(drain, trust::Principal());
  while (mover_.is_busy() && herd_.clock.now() < deadline)
    co_await herd_.clock.sleep_for(drained_look);
  co_await mover_.wind_down(deadline + longest_wind_down);
}

/// Puts the container's full id into the action.
asio::awaitable<Result<NodeId>> MoveService::host_concerned(MoveAction& action) {
  if (!action.options.to.empty()) {
    if (const auto to = peers_.node_named(action.options.to); !to)
      co_return Error(to.error()).at_field("to");
  }
  if (!action.is_about_a_container()) co_return peers_.node_named(action.subject);
  auto found = co_await daemons_.hosts().find(action.subject);
  if (!found) {
    co_await peers_.catch_up();
    found = co_await daemons_.hosts().find(action.subject);
  }
  // Other errors name containers, which may be other users'.
  if (!found)
    co_return action.user && !action.user->is_admin() ? unknown_container(action.subject)
                                                      : found.error();
  action.subject = found->id;
  co_return id_of(found->node);
}

asio::awaitable<ActionReply> MoveService::pass_on(MoveAction action) {
  if (action.operation == MoveOperation::roll ||
      (action.operation == MoveOperation::rebalance && action.subject.empty()))
    co_return co_await serve_here(std::move(action));
  if (action.subject.empty()) {
    const json all = co_await list_of_all(herd_, action);
    co_return ActionReply(200, dump_json(all));
  }
  const std::string given = action.subject;
  const auto node = co_await host_concerned(action);
  if (!node) co_return http_api::error_reply(node.error());
  const std::string hostname = herd_.hostname_of(*node);
  const NodeStatus* status = herd_.nodes.find(*node);
  if (status != nullptr && !status->is_after_0_1) co_return cannot_move(hostname);
  const TimePoint deadline =
      action.lists() ? peers_.task_deadline() : herd_.clock.now() + longest_preview;
  const auto answer = co_await peers_.ask(*node, encode_action(action), deadline);
  if (answer && answer->status == 404 && action.is_about_a_container())
    co_return http_api::error_reply(unknown_container(given));
  co_return to_reply(answer, hostname);
}

asio::awaitable<ActionReply> MoveService::serve_here(MoveAction action) {
  auto rows = co_await rows_for(action);
  if (!rows) co_return http_api::error_reply(rows.error());
  const json answer{{rows_key(action), *std::move(rows)}, {"missing", json::array()}};
  co_return ActionReply(200, dump_json(answer));
}

asio::awaitable<Result<json>> MoveService::rows_for(MoveAction action) {
  const auto user = users_of(herd_).vouched_for(action.user.value_or(trust::Principal()));
  if (!user) co_return user.error();
  if (auto may = may_ask(*user, action); !may) co_return may.error();
  if (action.operation == MoveOperation::rebalance && action.subject.empty())
    co_return co_await rebalance(herd_, action.bounds, action.dry_run, true);
  if (action.is_about_rolling_updates()) co_return updates_.serve(action, *user);
  if (action.lists()) co_return own_rows(herd_, mover_, action.operation, *user);
  if (action.is_about_a_container()) co_return co_await begin(action, *user);
  if (action.subject != herd_.settings.hostname)
    co_return Error(errc::not_found, quote_json(action.subject) + " is not here");
  if (action.operation == MoveOperation::rebalance) co_return co_await begin(action, *user);
  if (!action.dry_run) {
    if (auto switched = co_await switch_host(action, *user); !switched) co_return switched.error();
  }
  if (action.eviction != Eviction::move) co_return json::array();
  co_return co_await begin(action, trust::Principal());
}

asio::awaitable<Result<void>> MoveService::switch_host(const MoveAction& action,
                                                       const trust::Principal& user) {
  if (!user.is_admin() && user.name != herd_.settings.host_owner)
    co_return trust::forbidden("only admins and the owner of " + action.subject + " may switch it");
  const bool is_on = action.operation == MoveOperation::switch_on;
  auto done = co_await set_schedulable(is_on);
  if (!done || is_on || herd_.own_status().schedulable) co_return done;
  co_await host_switch_.switch_off(action.eviction == Eviction::stop);
  co_await address_hook_.wait_until_withdrawn();
  co_return done;
}

asio::awaitable<Result<void>> MoveService::set_schedulable(bool schedulable) {
  CordonAction action;
  action.schedulable = schedulable;
  const auto answer =
      co_await peers_.ask(herd_.self(), encode_action(action), peers_.task_deadline());
  if (!answer) co_return answer.error();
  co_return Result<void>();
}

/// Adds moves for what the host has besides containers. Volumes that cannot be listed, networks
/// that cannot be shared, and an address that is still published are reported as failed moves.
asio::awaitable<void> MoveService::add_the_rest(const MoveAction& action,
                                                std::vector<MoveStatus>& requests) {
  const auto fail = [&](const char* what, const Error& error) {
    MoveStatus& failed = requests.emplace_back(new_volume_move(herd_, what));
    failed.state = MoveState::failed;
    failed.error = error.message;
  };
  std::vector<WorkloadData> of_workloads = workloads_.data_here();
  if (action.options.force)
    std::erase_if(of_workloads, [](const WorkloadData& each) { return !each.advice.empty(); });
  const auto data = co_await data_without_containers(herd_, daemons_, std::move(of_workloads));
  if (data) requests.insert(requests.end(), data->begin(), data->end());
  if (!data) fail("its volumes", data.error());
  if (action.dry_run) co_return;
  if (address_hook_.is_withdrawal_pending() && !action.options.force)
    fail("its public address",
         Error(errc::declined,
               "the address hook has not withdrawn it, so visitors are still sent "
               "here. See \"dockherd problems\", or add --force"));
  if (const auto shared = co_await mover_.hosts().share_networks();
      !shared && !action.options.force)
    fail("its networks", shared.error());
}

asio::awaitable<Result<json>> MoveService::begin(const MoveAction& action,
                                                 const trust::Principal& user) {
  const bool is_rebalance = action.operation == MoveOperation::rebalance;
  std::vector<MoveStatus> requests;
  if (action.is_about_a_container()) {
    if (!herd_.directory.has(herd_.self(), action.subject))
      co_return unknown_container(action.subject);
    const HostDaemon own = daemons_.own();
    const auto inspection = co_await own.inspect(action.subject);
    if (!inspection) co_return inspection.error();
    const auto owner = trust::owner_in(member_at(*inspection, {"Config"}));
    requests.push_back(mover_.new_move(action.subject, owner ? owner->value_or("") : ""));
    if (!user.is_admin() && requests.front().owner != user.name)
      co_return unknown_container(action.subject);
  } else {
    const auto containers = co_await own_containers_.list();
    if (!containers)
      co_return of_host("the Docker daemon of " + herd_.settings.hostname, containers.error());
    for (const OwnContainer& each : *containers) {
      if (each.is_managed && (each.runs || !(is_rebalance || each.is_task)))
        requests.push_back(mover_.new_move(each.id, each.owner));
    }
  }
  if (action.operation == MoveOperation::drain && !action.subject.empty())
    co_await add_the_rest(action, requests);
  for (MoveStatus& request : requests) {
    request.options = action.options;
    request.options.together = action.options.together || action.eviction == Eviction::move;
    request.to = action.options.to;
    request.image = action.options.image.value_or("");
    request.user = user;
    if (!user.is_admin())
      request.options.parallel = std::min(action.options.parallel, MoveOptions().parallel);
  }
  if (!action.dry_run) co_return mover_.begin(std::move(requests));
  // Ten more than needed, to choose the cheapest from.
  const std::int64_t enough = is_rebalance ? action.bounds.moves + 10 : std::ssize(requests);
  co_return co_await mover_.preview(std::move(requests), enough);
}

}  // namespace dockherd::agent
