#include "herd_api/port_tunnel.hpp"

#include "base/address.hpp"
#include "base/limits.hpp"
#include "base/run_both.hpp"
#include "base/split.hpp"
#include "base/with_deadline.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/access_guard.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/herd/owned_view.hpp"
#include "herd_api/port_target.hpp"
#include "http_api/responses.hpp"
#include "trust/ownership.hpp"

namespace dockherd::herd_api {

namespace {

using SharedConnection = std::shared_ptr<http::Connection>;

constexpr std::size_t tunnel_read_bytes = 128u << 10;
constexpr std::chrono::seconds tunnel_client_poll_interval{2};
constexpr std::string_view tunnel_opened =
    "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n";

struct TunnelRequest {
  std::string container;  ///< As the caller has named it.
  std::int64_t port = 0;
  std::string required_owner;  ///< Empty for an admin.

  Error not_found() const { return {errc::not_found, engine_api::no_such_container(container)}; }
};

asio::awaitable<void> copy_until_closed(http::Connection& from, http::Connection& to) {
  from.disarm();
  for (auto& buffer = from.buffer();;) {
    if (buffer.size() == 0) {
      const auto end = co_await from.read_some(tunnel_read_bytes);
      if (end != http::Connection::ReadEnd::some) co_return;
    }
    const std::string_view piece(static_cast<const char*>(buffer.data().data()), buffer.size());
    const bool was_written = co_await to.write(piece, "");
    buffer.clear();
    if (!was_written) co_return;
  }
}

/// Never returns, as a client may close its side and still wait for the answer.
asio::awaitable<void> copy_from_client(Clock& clock, http::Connection& client,
                                       http::Connection& container) {
  co_await copy_until_closed(client, container);
  if (client.has_ended_whole()) {
    container.shut_send();
  } else {
    container.abandon();  // It must not take a part of the input for the whole.
  }
  for (;;) co_await clock.sleep_for(std::chrono::hours(1));
}

bool still_has_role(const trust::UserBook* users, const trust::Principal& caller) {
  const auto now = users == nullptr ? caller : users->vouched_for(caller);
  return now && now->role == caller.role;
}

/// Returns when the user has been removed or demoted, or the client is gone. Copying does not
/// notice the latter while the container neither reads nor writes.
asio::awaitable<void> watch_client(engine_api::ApiContext& context, const trust::Principal& caller,
                                   http::Connection& client) {
  while (client.is_open() && client.far_end() != http::Connection::FarEnd::broken &&
         still_has_role(context.users, caller))
    co_await context.clock.sleep_for(tunnel_client_poll_interval);
}

Error has_no_tunnel(std::string reason) {
  Error error(errc::docker_refused, std::move(reason));
  error.docker_status = 501;
  return error;
}

bool is_on_this_machine(const std::string& daemon) {
  const auto tcp = parse_host_port(daemon, docker_port);
  return http::UpstreamDialer::is_local(daemon) || (tcp && is_loopback(tcp->host));
}

asio::awaitable<Result<PortTarget>> find_port_target(engine_api::ApiContext& context,
                                                     const TunnelRequest& request, std::string id) {
  engine_api::NodeCall call("GET", "/containers/" + docker_client::url_encode(id) + "/json");
  const engine_api::HerdNode self = context.herd.self();
  const auto answer = co_await call_node(context, self, std::move(call),
                                         context.clock.now() + limits::docker_inspect_timeout);
  if (!answer) co_return answer.error();
  const json inspection = json_or_null(answer->body);
  if (!answer->ok() ||
      (!request.required_owner.empty() &&
       text_at(inspection, {"Config", "Labels", trust::owner_label}) != request.required_owner))
    co_return request.not_found();
  co_return port_target_in(inspection);
}

asio::awaitable<Result<SharedConnection>> connect_to_container(engine_api::ApiContext& context,
                                                               const TunnelRequest& request,
                                                               std::string id) {
  auto target = co_await find_port_target(context, request, std::move(id));
  if (target && !target->network_container.empty())
    target = co_await find_port_target(context, request, target->network_container);
  if (!target) co_return target.error();
  if (!is_on_this_machine(context.settings.daemon))
    co_return has_no_tunnel("the container's daemon is not on the same machine as its agent");
  http::UpstreamDialer dialer(context.tasks.executor(), context.clock, {});
  std::string reason = "no answer";
  for (const std::string& address : target->addresses) {
    auto connection = co_await with_deadline(
        context.clock, dialer.dial(address + ":" + std::to_string(request.port)),
        context.clock.now() + limits::host_connect_timeout);
    if (connection && *connection) co_return **connection;
    if (connection) reason = connection->error().message;
  }
  co_return Error(errc::not_sent,
                  "the container accepts no connections on port " + std::to_string(request.port) +
                      " (" + reason +
                      "). Its server must listen on all addresses, not only on localhost");
}

asio::awaitable<Result<void>> open_tunnel(engine_api::ApiContext& context,
                                          http_api::Exchange& exchange, TunnelRequest request) {
  if (request.container.empty())
    co_return bad_field("container", "container must be a name or an id");
  if (request.port < 1 || request.port > 65'535)
    co_return bad_field("port", "port must be a number from 1 to 65535");
  // A web page cannot send this header.
  if (exchange.header("Upgrade") != "tcp")
    co_return Error(errc::bad_request, "the header Upgrade must be tcp");
  const auto found = co_await context.herd.find(request.container);
  if (!found && request.required_owner.empty()) co_return found.error();
  const bool was_forwarded =
      exchange.caller().by_agent && !exchange.header(engine_api::node_header).empty();
  if (!found || (was_forwarded && !found->node.self)) co_return request.not_found();
  exchange.set_subject(found->id, found->node.view.name);
  if (!found->node.self) {
    // Tunnels came with the same release as those route options.
    if (!found->node.knows_route_auth)
      co_return has_no_tunnel("the container's host needs an upgrade to forward ports");
    http_api::RelayOrder order(
        found->node.called_at,
        engine_api::passed_head(exchange, std::string(exchange.target()), true));
    add_node_header(found->node, exchange.caller().principal, order.head.headers);
    order.may_be_hijacked = true;
    co_return co_await exchange.relay(std::move(order));
  }
  const auto container = co_await connect_to_container(context, request, found->id);
  if (!container) co_return container.error();
  const SharedConnection client = co_await exchange.take_over(101);
  const bool is_open = co_await client->write(tunnel_opened, "");
  if (!is_open) co_return Result<void>();
  auto copying = until_one_ends(copy_from_client(context.clock, *client, **container),
                                copy_until_closed(**container, *client));
  co_await until_one_ends(std::move(copying),
                          watch_client(context, exchange.caller().principal, *client));
  co_return Result<void>();
}

}  // namespace

asio::awaitable<void> serve_port_tunnel(engine_api::ApiContext& context,
                                        http_api::Exchange& exchange) {
  const auto query = engine_api::parse_query(halves_of(exchange.target(), '?').second);
  TunnelRequest request;
  request.container = engine_api::query_value(query, "container").value_or("");
  request.port = digits_of(engine_api::query_value(query, "port").value_or(""));
  const std::string path = "/containers/" + docker_client::url_encode(request.container) + "/exec";
  engine_api::ApiRequest exec(exchange, engine_api::find_docker_route("POST", path));
  if (exchange.caller().principal.only_reads())
    co_return co_await answer_error(context, exchange, 403,
                                    "only admins and operators may forward ports");
  const bool is_admitted = co_await admit(context, exec);
  if (!is_admitted) co_return;
  request.required_owner = exec.only_of;
  const auto served = co_await open_tunnel(context, exchange, std::move(request));
  if (served || !exchange.unanswered()) co_return;
  const http_api::ActionReply reply = http_api::error_reply(served.error());
  co_await answer_json(context, exchange, reply.status, reply.body);
}

}  // namespace dockherd::herd_api
