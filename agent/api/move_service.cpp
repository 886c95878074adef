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

VerbReply cannot_move(const std::string& hostname) {
  return http_api::error_reply(
      Error(errc::declined, "the agent of " + hostname + " moves no containers: upgrade it"));
}

Error unknown_container(const std::string& reference) {
  return {errc::not_found, engine_api::no_such_container(reference)};
}

json own_rows(const Herd& herd, const Mover& mover, MoveAction action,
              const trust::Principal& user) {
  const bool sees_all =
      user.role != trust::Role::operator_ || user.name == herd.settings.host_owner;
  json rows = json::array();
  if (action == MoveAction::list) {
    for (const MoveStatus& move : mover.list()) {
      if (sees_all || move.owner == user.name) rows.push_back(move.row(herd.clock.now()));
    }
    return rows;
  }
  for (const auto& [id, warnings] : herd.warnings) {
    if (!sees_all && warnings.owner != user.name) continue;
    const std::string name = herd.name_of(id);
    for (const auto& [kind, text] : warnings.by_kind)
      rows.push_back({{"id", id},
                      {"name", name},
                      {"host", herd.settings.hostname},
                      {"kind", kind},
                      {"text", text}});
  }
  return rows;
}

}  // namespace

asio::awaitable<void> MoveService::entered_pool(bool was_out) {
  ++herd_.returns;
  if (was_out) mover_.cancel_waiting();
  co_await host_switch_.switch_on();
}

asio::awaitable<void> MoveService::drain_before_stop(TimePoint deadline) {
  MoveVerb drain;
  drain.action = MoveAction::drain;  // Without a subject: containers only, as the host comes back.
  drain.guests = Guests::move;
  co_await set_pool(false);
  co_await begin(drain, trust::Principal());
  while (mover_.is_busy() && herd_.clock.now() < deadline)
    co_await herd_.clock.sleep_for(drained_look);
  co_await mover_.wind_down(deadline + longest_wind_down);
}

/// Puts the container's full id into the verb.
asio::awaitable<Result<NodeId>> MoveService::host_concerned(MoveVerb& verb) {
  if (!verb.options.to.empty()) {
    if (const auto to = peers_.node_named(verb.options.to); !to)
      co_return Error(to.error()).at_field("to");
  }
  if (!verb.is_about_a_container()) co_return peers_.node_named(verb.subject);
  const auto found = co_await daemons_.hosts().find(verb.subject);
  // Other errors name containers, which may be other users'.
  if (!found)
    co_return verb.user && !verb.user->is_admin() ? unknown_container(verb.subject) : found.error();
  verb.subject = found->id;
  co_return id_of(found->node);
}

asio::awaitable<VerbReply> MoveService::pass_on(MoveVerb verb) {
  if (verb.action == MoveAction::rebalance && verb.subject.empty())
    co_return co_await serve_here(std::move(verb));
  if (verb.subject.empty()) {
    const json all = co_await list_of_all(herd_, verb);
    co_return VerbReply(200, dump_json(all));
  }
  const std::string given = verb.subject;
  const auto node = co_await host_concerned(verb);
  if (!node) co_return http_api::error_reply(node.error());
  const std::string hostname = herd_.hostname_of(*node);
  const NodeStatus* status = herd_.nodes.find(*node);
  if (status != nullptr && !status->is_after_0_1) co_return cannot_move(hostname);
  const TimePoint deadline =
      verb.lists() ? peers_.task_deadline() : herd_.clock.now() + longest_preview;
  const auto answer = co_await peers_.ask(*node, encode_verb(verb), deadline);
  if (answer && answer->status == 404 && verb.is_about_a_container())
    co_return http_api::error_reply(unknown_container(given));
  co_return to_reply(answer, hostname);
}

asio::awaitable<VerbReply> MoveService::serve_here(MoveVerb verb) {
  auto rows = co_await rows_for(verb);
  if (!rows) co_return http_api::error_reply(rows.error());
  const json answer{{rows_key(verb), *std::move(rows)}, {"missing", json::array()}};
  co_return VerbReply(200, dump_json(answer));
}

asio::awaitable<Result<json>> MoveService::rows_for(MoveVerb verb) {
  const auto user = users_of(herd_).vouched_for(verb.user.value_or(trust::Principal()));
  if (!user) co_return user.error();
  if (auto may = may_ask(*user, verb); !may) co_return may.error();
  if (verb.action == MoveAction::rebalance && verb.subject.empty())
    co_return co_await rebalance(herd_, verb.bounds, verb.dry_run, true);
  if (verb.lists()) co_return own_rows(herd_, mover_, verb.action, *user);
  if (verb.is_about_a_container()) co_return co_await begin(verb, *user);
  if (verb.subject != herd_.settings.hostname)
    co_return Error(errc::not_found, quote_json(verb.subject) + " is not here");
  if (verb.action == MoveAction::rebalance) co_return co_await begin(verb, *user);
  if (!verb.dry_run) {
    if (auto switched = co_await switch_host(verb, *user); !switched) co_return switched.error();
  }
  if (verb.guests != Guests::move) co_return json::array();
  co_return co_await begin(verb, trust::Principal());
}

asio::awaitable<Result<void>> MoveService::switch_host(const MoveVerb& verb,
                                                       const trust::Principal& user) {
  if (!user.is_admin() && user.name != herd_.settings.host_owner)
    co_return trust::forbidden("only admins and the owner of " + verb.subject + " may switch it");
  const bool is_on = verb.action == MoveAction::switch_on;
  auto done = co_await set_pool(is_on);
  if (done && !is_on && !herd_.own_status().in_pool)
    co_await host_switch_.switch_off(verb.guests == Guests::stop);
  co_return done;
}

asio::awaitable<Result<void>> MoveService::set_pool(bool in_pool) {
  PoolVerb verb;
  verb.in_pool = in_pool;
  const auto answer = co_await peers_.ask(herd_.self(), encode_verb(verb), peers_.task_deadline());
  if (!answer) co_return answer.error();
  co_return Result<void>();
}

/// What the host has besides its containers. What cannot be looked at or shared is a failed move.
asio::awaitable<void> MoveService::add_the_rest(const MoveVerb& verb,
                                                std::vector<MoveStatus>& wishes) {
  const auto fail = [&](const char* what, const Error& error) {
    MoveStatus& failed = wishes.emplace_back(volume_wish(herd_, what));
    failed.state = MoveState::failed;
    failed.error = error.message;
  };
  std::vector<WorkData> immovable;
  if (!verb.options.force) immovable = workloads_.data_here();
  const auto data = co_await data_without_containers(herd_, daemons_, std::move(immovable));
  if (data) wishes.insert(wishes.end(), data->begin(), data->end());
  if (!data) fail("its volumes", data.error());
  if (verb.dry_run) co_return;
  if (const auto shared = co_await mover_.hosts().share_networks(); !shared && !verb.options.force)
    fail("its networks", shared.error());
}

asio::awaitable<Result<json>> MoveService::begin(const MoveVerb& verb,
                                                 const trust::Principal& user) {
  const bool is_rebalance = verb.action == MoveAction::rebalance;
  std::vector<MoveStatus> wishes;
  if (verb.is_about_a_container()) {
    if (!herd_.directory.has(herd_.self(), verb.subject)) co_return unknown_container(verb.subject);
    const HostDaemon own = daemons_.own();
    const auto inspection = co_await own.inspect(verb.subject);
    if (!inspection) co_return inspection.error();
    const auto owner = trust::owner_in(member_at(*inspection, {"Config"}));
    wishes.push_back(mover_.wish(verb.subject, owner ? owner->value_or("") : ""));
    if (!user.is_admin() && wishes.front().owner != user.name)
      co_return unknown_container(verb.subject);
  } else {
    const auto containers = co_await own_containers_.list();
    if (!containers)
      co_return of_host("the Docker daemon of " + herd_.settings.hostname, containers.error());
    for (const OwnContainer& each : *containers) {
      if (each.is_guest && (each.runs || !(is_rebalance || each.is_task)))
        wishes.push_back(mover_.wish(each.id, each.owner));
    }
  }
  if (verb.action == MoveAction::drain && !verb.subject.empty())
    co_await add_the_rest(verb, wishes);
  for (MoveStatus& wish : wishes) {
    wish.options = verb.options;
    wish.options.together = verb.options.together || verb.guests == Guests::move;
    wish.to = verb.options.to;
    wish.image = verb.options.image.value_or("");
    wish.user = user;
    if (!user.is_admin())
      wish.options.parallel = std::min(verb.options.parallel, MoveOptions().parallel);
  }
  if (!verb.dry_run) co_return mover_.begin(std::move(wishes));
  // Some more, to choose the cheapest from.
  const std::int64_t enough = is_rebalance ? verb.bounds.moves + 10 : std::ssize(wishes);
  co_return co_await mover_.preview(std::move(wishes), enough);
}

}  // namespace dockherd::agent
