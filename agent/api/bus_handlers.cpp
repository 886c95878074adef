#include "agent/api/bus_handlers.hpp"

#include "agent/actions/action_audit.hpp"
#include "base/json_reader.hpp"
#include "http_api/responses.hpp"

namespace dockherd::agent {

namespace {

/// The owner answers this long before the requester's timeout, because its answer says more than a
/// timeout does.
constexpr std::chrono::milliseconds answer_ahead{20};

/// Adds the container's id to a container action that was sent to the container's own endpoint and
/// names no other.
std::string with_id_of_endpoint(std::string body, const std::string& address) {
  if (address.size() != 64 || !looks_like_container_id(address)) return body;
  auto action = parse_json_strictly(body, "body");  // decode_action() reports errors later.
  if (!action || !action->is_object()) return body;
  for (const char* names_others : {"id", "ids", "select"}) {
    if (action->contains(names_others)) return body;
  }
  const auto operation = action->find("action");
  if (operation == action->end() || !operation->is_string()) return body;
  if (!is_container_action(operation->get_ref<const std::string&>())) return body;
  (*action)["id"] = address;
  return dump_json(*action);
}

Error elsewhere(std::string_view field, const std::string& expected) {
  return Error(errc::bad_request, std::string(field) + " must be " + expected +
                                      " with scope \"local\", where the receiver acts itself")
      .at_field(std::string(field));
}

/// The error for an action that would need another host; nothing when this host can act alone.
std::optional<Error> leads_elsewhere(const Action& action, const std::string& own_hostname) {
  const std::optional<std::string>* hostname = nullptr;
  if (const auto* list = std::get_if<ListAction>(&action)) {
    if (list->all) return elsewhere("all", "false or left out");
    hostname = &list->hostname;
  }
  if (const auto* pool = std::get_if<CordonAction>(&action)) hostname = &pool->hostname;
  if (hostname == nullptr || !*hostname || **hostname == own_hostname) return std::nullopt;
  return elsewhere("hostname", quote_json(own_hostname) + " or left out");
}

}  // namespace

ActionReply BusHandlers::declined() const {
  const std::string& hostname = herd_.settings.hostname;
  const Error error = Error(errc::declined, hostname + " is stopping").at_node(hostname);
  return {http_api::http_status(error), error_envelope(error), error.code};
}

TimePoint BusHandlers::deadline_of(const bus::IncomingRequest& request,
                                   const Action& action) const {
  if (request.deadline_given) return request.deadline - answer_ahead;
  const bool creates = std::holds_alternative<CreateOneAction>(action);
  const NodeSettings& settings = herd_.settings;
  return herd_.clock.now() + (creates ? settings.new_container_timeout : settings.task_timeout);
}

asio::awaitable<bus::Reply> BusHandlers::handle(bus::IncomingRequest request) {
  // Not "local ? co_await … : co_await …": g++ 12 destroys the chosen reply twice.
  request.body = with_id_of_endpoint(std::move(request.body), request.address);
  // Requests of other agents are in the audit log of the agent that the client called.
  const bool by_agent = request.local && herd_.nodes.find(request.from) != nullptr;
  const NodeId from = request.from;
  ActionReply reply(500, "{}");
  if (herd_.stopping && request.from != herd_.self()) {
    reply = declined();
  } else if (request.local) {
    reply = co_await handle_local(std::move(request));
  } else {
    trust::Principal member;  // Whoever can reach the herd's bus is an admin.
    reply = co_await actions_.execute(std::move(request.body), std::move(member));
  }
  if (!by_agent) {
    audit_.note({trust::Principal(), "bus:" + from.short_hex(), false}, reply.record);
  }
  co_return bus::Reply(reply.status, std::move(reply.body));
}

asio::awaitable<ActionReply> BusHandlers::handle_local(bus::IncomingRequest request) {
  // An agent of a newer version may send unknown fields. Any other peer is a user's program, and
  // gets an error for them.
  const bool of_agent = herd_.nodes.find(request.from) != nullptr;
  auto action = decode_action(request.body, ActionOrigin::agent,
                              of_agent ? UnknownKeys::ignored : UnknownKeys::refused);
  if (!action) co_return http_api::error_reply(action.error());
  if (const auto error = leads_elsewhere(*action, herd_.settings.hostname)) {
    co_return http_api::error_reply(*error);
  }
  http_api::AuditEntry record = record_of(*action);
  record.node = herd_.settings.hostname;
  const TimePoint deadline = deadline_of(request, *action);
  ActionReply reply =
      co_await answer(std::move(*action), request.from, deadline, request.deadline_given);
  reply.record = completed(std::move(record), reply);
  co_return reply;
}

asio::awaitable<ActionReply> BusHandlers::answer(Action action, NodeId from, TimePoint deadline,
                                                 bool deadline_given) {
  if (auto* act = std::get_if<ContainerAction>(&action); act != nullptr && !act->several) {
    if (!deadline_given) co_return co_await actions_.act_here(std::move(*act));
    co_return co_await executor_.act(std::move(*act), deadline);
  }
  if (auto* create = std::get_if<CreateOneAction>(&action)) {
    if (herd_.stopping) co_return declined();
    co_return co_await executor_.create_one(std::move(*create), deadline);
  }
  if (auto* list = std::get_if<ListAction>(&action)) {
    co_return co_await executor_.list(std::move(*list), deadline);
  }
  if (auto* image = std::get_if<HasImageAction>(&action)) {
    co_return co_await executor_.has_image(std::move(*image), deadline);
  }
  if (const auto* room = std::get_if<RoomForAction>(&action)) co_return executor_.room_for(*room);
  if (auto* pool = std::get_if<CordonAction>(&action)) {
    co_return co_await actions_.set_own_schedulable(pool->schedulable, deadline);
  }
  if (auto* move = std::get_if<MoveAction>(&action)) {
    co_return co_await actions_.moves().serve_here(std::move(*move));
  }
  if (auto* work = std::get_if<WorkloadAction>(&action))
    co_return co_await actions_.serve_workload(std::move(*work), trust::Principal());
  if (const auto* claim = std::get_if<ClaimNameAction>(&action)) co_return claims_.decide(*claim);
  if (auto* claim = std::get_if<ClaimQuotaAction>(&action)) {
    co_return co_await quotas_.decide(std::move(*claim), deadline);
  }
  if (auto* usage = std::get_if<UsageAction>(&action)) {
    co_return co_await quotas_.usage(std::move(*usage), deadline);
  }
  if (const auto* claim = std::get_if<ClaimKeyAction>(&action)) {
    co_return keys_.decide(from, *claim);
  }
  if (auto* find = std::get_if<FindKeyAction>(&action)) {
    co_return co_await keys_.find(std::move(*find), deadline);
  }
  if (std::holds_alternative<WhoamiAction>(action)) co_return actions_.whoami(trust::Principal());
  if (std::holds_alternative<ListTemplatesAction>(action)) co_return actions_.list_templates();
  if (std::holds_alternative<NodeInfoAction>(action)) {
    co_return ActionReply(200, executor_.node_info());
  }
  if (auto* status = std::get_if<StatusAction>(&action)) {
    if (from != herd_.self()) {
      const auto taken = peers_.take_status(from, status->status);
      if (!taken) co_return http_api::error_reply(taken.error());
    }
    co_return ActionReply(200, "{}");
  }
  co_return http_api::error_reply(
      Error(errc::bad_request, "this action concerns the herd, not one host").at_field("action"));
}

}  // namespace dockherd::agent
