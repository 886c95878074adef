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
  return bad_field(field, std::string(field) + " must be " + expected +
                              " with scope \"local\", where the receiver acts itself");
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
    reply = co_await routes_.execute(std::move(request.body), std::move(member));
  }
  if (!by_agent) audit_.note({trust::Principal(), "bus:" + from.short_hex(), false}, reply.record);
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
  ActionCall call;
  call.from = request.from;
  call.deadline = deadline_of(request, *action);
  call.deadline_given = request.deadline_given;
  ActionReply reply(500, "{}");
  if (herd_.stopping && std::holds_alternative<CreateOneAction>(*action)) {
    reply = declined();
  } else {
    reply = co_await routes_.route(ActionRoutes::Scope::local, *action, call);
  }
  reply.record = completed(std::move(record), reply);
  co_return reply;
}

}  // namespace dockherd::agent
