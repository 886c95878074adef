#include "agent/api/action_routes.hpp"

#include "agent/actions/action_audit.hpp"
#include "agent/actions/key_labels.hpp"
#include "agent/actions/own_answers.hpp"
#include "agent/api/history_service.hpp"
#include "agent/api/problem_service.hpp"
#include "agent/api/volume_service.hpp"
#include "agent/claims/user_rules.hpp"
#include "http_api/responses.hpp"

namespace dockherd::agent {

namespace {

using Replying = asio::awaitable<ActionReply>;

Replying replying(Replying reply) {
  return reply;
}

Replying replying(ActionReply reply) {
  co_return reply;
}

ActionReply json_reply(const Result<json>& answer) {
  return answer ? ActionReply(200, dump_json(*answer)) : http_api::error_reply(answer.error());
}

Replying json_reply_of(asio::awaitable<Result<json>> answering) {
  const auto answer = co_await std::move(answering);
  co_return json_reply(answer);
}

Replying not_for_one_host() {
  return replying(
      http_api::error_reply(bad_field("action", "this action concerns the herd, not one host")));
}

}  // namespace

template <typename Typed, typename Handle>
void ActionRoutes::add(std::initializer_list<Scope> scopes, Handle handle) {
  for (const Scope scope : scopes) {
    routes_[{scope, Action(Typed()).index()}] = [handle](Action& action, ActionCall& call) {
      return replying(handle(std::get<Typed>(action), call));
    };
  }
}

ActionRoutes::ActionRoutes(Herd& herd, ActionExecutor& executor, Creator& creator,
                           ContainerService& containers, HostService& hosts, MoveService& moves,
                           WorkloadService& workloads, SettingsService& settings,
                           PeerWatcher& peers, NameClaims& claims, QuotaArbiter& quotas,
                           CreateKeys& keys, RouteService& routes, VolumeService& volumes,
                           ProjectService& projects, ProblemService& problems,
                           HistoryService& history) {
  const auto in_herd = {Scope::herd}, here = {Scope::local}, both = {Scope::herd, Scope::local};
  add<CreateAction>(in_herd, [&](auto& action, auto& call) {
    return creator.create(std::move(action), call.caller, std::move(call.request));
  });
  add<CreateOneAction>(here, [&](auto& action, auto& call) {
    return executor.create_one(std::move(action), call.deadline);
  });
  add<ContainerAction>(in_herd,
                       [&](auto& action, auto&) { return containers.act(std::move(action)); });
  add<ContainerAction>(here, [&](auto& action, auto& call) {
    if (action.several) return not_for_one_host();
    if (call.deadline_given) return executor.act(std::move(action), call.deadline);
    return containers.act_at(herd.self(), herd.settings.hostname, std::move(action));
  });
  add<ListAction>(in_herd, [&](auto& action, auto&) { return hosts.list(std::move(action)); });
  add<ListAction>(here, [&](auto& action, auto& call) {
    return executor.list(std::move(action), call.deadline);
  });
  add<ListNodesAction>(in_herd, [&](auto&, auto& call) { return hosts.list_nodes(call.caller); });
  add<CordonAction>(in_herd, [&](auto& action, auto&) { return hosts.set_schedulable(action); });
  add<CordonAction>(here, [&](auto& action, auto& call) {
    return hosts.set_own_schedulable(action.schedulable, call.deadline);
  });
  add<ForgetAction>(in_herd, [&](auto& action, auto&) { return hosts.forget(action); });
  add<MoveAction>(in_herd, [&](auto& action, auto&) { return moves.pass_on(std::move(action)); });
  add<MoveAction>(here, [&](auto& action, auto&) { return moves.serve_here(std::move(action)); });
  add<WorkloadAction>(both, [&](auto& action, auto& call) {
    if (RouteService::serves(action))
      return json_reply_of(routes.serve(std::move(action), call.caller));
    if (ProblemService::serves(action))
      return json_reply_of(problems.serve(std::move(action), call.caller));
    if (HistoryService::serves(action))
      return json_reply_of(history.serve(std::move(action), call.caller));
    if (ProjectService::serves(action))
      return json_reply_of(projects.serve(std::move(action), call.caller));
    if (VolumeService::serves(action))
      return json_reply_of(volumes.serve(std::move(action), call.caller));
    if (!action.operation.ends_with("-settings"))
      return json_reply_of(workloads.serve(std::move(action), call.caller));
    return json_reply_of(settings.serve(std::move(action), call.caller));
  });
  add<WhoamiAction>(both, [&](auto&, auto& call) {
    return ActionReply(200, encode_whoami(call.caller, users_of(herd).in_use(),
                                          herd.settings.hostname, users_of(herd).users()));
  });
  add<ListTemplatesAction>(
      both, [&](auto&, auto&) { return ActionReply(200, encode_templates(creator.templates())); });

  add<NodeInfoAction>(here, [&](auto&, auto&) { return hosts.node_info(); });
  add<HasImageAction>(
      here, [&](auto& action, auto& call) { return executor.has_image(action, call.deadline); });
  add<RoomForAction>(here, [&](auto& action, auto&) { return executor.room_for(action); });
  add_claims(claims, quotas, keys);
  add<StatusAction>(here, [&](auto& action, auto& call) {
    const auto taken =
        call.from == herd.self() ? Result<void>() : peers.take_status(call.from, action.status);
    return taken ? ActionReply(200, "{}") : http_api::error_reply(taken.error());
  });
}

void ActionRoutes::add_claims(NameClaims& claims, QuotaArbiter& quotas, CreateKeys& keys) {
  const auto here = {Scope::local};
  add<ClaimNameAction>(here,
                       [&](auto& action, auto& call) { return claims.decide(call.from, action); });
  add<ClaimQuotaAction>(
      here, [&](auto& action, auto& call) { return quotas.decide(action, call.deadline); });
  add<UsageAction>(here,
                   [&](auto& action, auto& call) { return quotas.usage(action, call.deadline); });
  add<ClaimKeyAction>(here,
                      [&](auto& action, auto& call) { return keys.decide(call.from, action); });
  add<FindKeyAction>(here,
                     [&](auto& action, auto& call) { return keys.find(action, call.deadline); });
}

Replying ActionRoutes::route(Scope scope, Action& action, ActionCall& call) const {
  const auto found = routes_.find({scope, action.index()});
  return found == routes_.end() ? not_for_one_host() : found->second(action, call);
}

Replying ActionRoutes::execute(std::string request, trust::Principal caller, std::string key) {
  auto action = decode_action(request, ActionOrigin::client);
  if (!action) co_return http_api::error_reply(action.error());
  http_api::AuditEntry record = record_of(*action);
  Result<void> allowed = may_ask(caller, *action);
  if (auto* bulk = std::get_if<CreateAction>(&*action);
      allowed && bulk != nullptr && bulk->key.empty() && !key.empty()) {
    allowed = check_key(key, "Idempotency-Key");
    bulk->key = std::move(key);
  }
  if (!caller.name.empty()) set_user(*action, caller);
  ActionCall call;
  call.caller = std::move(caller);
  call.request = std::move(request);
  ActionReply reply(500, "{}");
  if (allowed) reply = co_await route(Scope::herd, *action, call);
  if (!allowed) reply = http_api::error_reply(allowed.error());
  reply.record = completed(std::move(record), reply);
  co_return reply;
}

}  // namespace dockherd::agent
