// The part of ContainerCalls for callers who may touch only their own things. It runs on the host
// whose daemon has the container.
#include "docker_client/docker_requests.hpp"
#include "engine_api/containers/container_calls.hpp"
#include "engine_api/herd/access_guard.hpp"
#include "engine_api/herd/create_on_all_hosts.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/herd/json_body.hpp"
#include "engine_api/herd/owner_lookup.hpp"
#include "trust/call_policy.hpp"

namespace dockherd::engine_api {

namespace {

bool is_of_exec(Call call) {
  return call == Call::exec || call == Call::exec_hijack;
}

}  // namespace

/// Answers as if the container or exec did not exist.
asio::awaitable<void> ContainerCalls::answer_not_own(ApiRequest& request) {
  if (is_of_exec(request.route.call)) {
    co_await answer_error(context_, request.exchange, 404,
                          "No such exec instance: " + request.route.name);
  } else {
    co_await answer_no_container(context_, request);
  }
}

/// `id`: the container that the call is about; empty when this host knows none. Asks the daemon who
/// owns it, and then passes the call on with that id, not with the name.
asio::awaitable<void> ContainerCalls::pass_if_own(ApiRequest& request, std::string id) {
  std::string target = request.passed_target();
  if (is_of_exec(request.route.call)) {
    const auto container = co_await container_of_exec(context_, request.route.name);
    if (container) id = *container;
  } else {
    target = request.target("/containers/" + docker_client::url_encode(id) + request.route.rest,
                            request.query);
  }
  std::string owner;
  if (!id.empty()) {
    const auto asked = co_await container_owner(context_, id);
    if (!asked && asked.error().code != errc::not_found)
      co_return co_await answer_error(context_, request.exchange, asked.error());
    if (asked) owner = *asked;
  }
  if (owner.empty() || owner != request.only_of) co_return co_await answer_not_own(request);
  if (is_of_exec(request.route.call)) id.clear();
  const bool checked =
      request.route.rest == "/update" || request.route.call == Call::container_exec;
  if (checked) {
    co_await pass_checked_body(request, std::move(target), std::move(id));
  } else {
    co_await pass_to_daemon(request, std::move(target), std::move(id));
  }
}

/// Sends the body as it was understood and checked, not the caller's own text.
asio::awaitable<void> ContainerCalls::pass_checked_body(ApiRequest& request, std::string target,
                                                        std::string id) {
  auto body = co_await read_json_body(context_, request);
  if (!body) co_return;
  const bool is_exec = request.route.call == Call::container_exec;
  const auto checked = is_exec ? trust::check_exec(body->value) : trust::check_update(body->value);
  if (!checked) co_return co_await answer_error(context_, request.exchange, checked.error());
  NodeCall call("POST", std::move(target));
  call.body = dump_json(body->value);
  const HerdNode self = context_.herd.self();
  if (is_exec) co_await context_.herd.wait_for_thaw(id);
  HostAnswer answer =
      co_await call_host(context_, self, std::move(call), change_deadline(context_));
  if (is_exec && answer.status == 201) remember_exec(answer.body, self.view.id);
  if (!is_exec) context_.herd.changed(id, ContainerChange::touched);
  co_await answer_as(context_, request.exchange, std::move(answer));
}

/// Whether the caller owns the container, as its own host says. Asked before the caller is told
/// anything about names.
asio::awaitable<bool> ContainerCalls::is_own(const ApiRequest& request, FoundContainer container) {
  if (container.node.self) {
    const auto owner = co_await container_owner(context_, container.id);
    co_return owner && *owner == request.only_of;
  }
  NodeCall look("GET", "/containers/" + container.id + "/json");
  look.in_name_of = request.exchange.caller().principal;
  const auto answer = co_await call_node(context_, std::move(container.node), std::move(look),
                                         context_.task_deadline());
  co_return answer && answer->status == 200;
}

}  // namespace dockherd::engine_api
