#include "agent/runtime/action_executor.hpp"

#include "agent/actions/action_outcome.hpp"
#include "base/json_reader.hpp"
#include "base/run_both.hpp"
#include "docker_client/api_version.hpp"
#include "docker_client/docker_requests.hpp"
#include "http_api/responses.hpp"

namespace dockherd::agent {

using docker_client::DockerResponse;

namespace {

/// A ping may take this many times the task timeout: a slow daemon often means busy processors.
constexpr int slow_ping = 4;

constexpr docker_client::ApiVersion first_api_with_stop_signal{1, 42};

/// Adds what callers can do when the outcome is unknown.
Error with_advice(Error error, const std::string& hostname) {
  if (error.code != errc::timeout && error.code != errc::daemon_lost) return error;
  error.message += "; it may still have succeeded: see `dockherd ps -a --host " + hostname +
                   "`, and the daemon's log there";
  return error;
}

asio::awaitable<void> take_response(asio::awaitable<Result<DockerResponse>> call,
                                    Result<DockerResponse>& response) {
  response = co_await std::move(call);
}

}  // namespace

ActionReply ActionExecutor::failure(const Error& error) const {
  Error here = error;
  here.node = herd_.settings.hostname;
  if (here.code == errc::daemon_down) {
    here.message = "the Docker daemon of " + here.node + " cannot be reached: " + here.message;
  }
  ActionReply reply = http_api::error_reply(here);
  reply.body = with_members(reply.body, "\"statusCode\":" + std::to_string(reply.status));
  return reply;
}

asio::awaitable<Result<DockerResponse>> ActionExecutor::call_for(const ContainerAction& action,
                                                                 TimePoint deadline) {
  const std::string& id = action.ids.front();
  const auto grace =
      action.timeout ? std::optional(std::chrono::seconds(*action.timeout)) : std::nullopt;
  const std::string signal = action.signal.value_or("");
  switch (action.operation) {
    case ContainerOperation::start:
      co_return co_await start(docker_client::start_request(id, deadline), id);
    case ContainerOperation::stop:
      co_return co_await docker_.call(docker_client::stop_request(id, grace, deadline, signal));
    case ContainerOperation::restart:
      co_return co_await start(docker_client::restart_request(id, grace, deadline, signal), id);
    case ContainerOperation::kill:
      co_return co_await docker_.call(docker_client::kill_request(id, signal, deadline));
    case ContainerOperation::pause:
      co_return co_await docker_.call(docker_client::pause_request(id, deadline));
    case ContainerOperation::unpause:
      co_return co_await docker_.call(docker_client::unpause_request(id, deadline));
    case ContainerOperation::inspect:
      co_return co_await docker_.call(docker_client::inspect_request(id, deadline));
    case ContainerOperation::remove:
      co_return co_await docker_.call(
          docker_client::remove_request(id, action.force, action.volumes, deadline));
    case ContainerOperation::shutdown:
      co_return co_await stop_and_remove(action, deadline);
  }
  co_return Error(errc::internal, "an action without a call");
}

asio::awaitable<Result<AddressGuard::Tickets>> ActionExecutor::before_start(std::string container) {
  if (auto may = may_start_(container); !may) co_return may.error();
  co_return co_await addresses_.before_start(std::move(container));
}

asio::awaitable<Result<DockerResponse>> ActionExecutor::start(docker_client::DockerRequest request,
                                                              std::string container) {
  const auto addresses = co_await before_start(std::move(container));
  if (!addresses) {
    co_return DockerResponse(addresses.error().docker_status,
                             dump_json(json{{"message", addresses.error().message}}));
  }
  auto response = co_await docker_.call(std::move(request));
  if (response && response->ok()) AddressGuard::used(*addresses);
  co_return response;
}

asio::awaitable<Result<DockerResponse>> ActionExecutor::stop_and_remove(
    const ContainerAction& action, TimePoint deadline) {
  const std::string& id = action.ids.front();
  const auto grace =
      action.timeout ? std::optional(std::chrono::seconds(*action.timeout)) : std::nullopt;
  const std::string signal = action.signal.value_or("");
  auto stopped = co_await docker_.call(docker_client::stop_request(id, grace, deadline, signal));
  if (!stopped || !stopped->ok()) co_return stopped;
  auto removed =
      co_await docker_.call(docker_client::remove_request(id, true, action.volumes, deadline));
  if (!removed) co_return after_change(removed.error(), "it was stopped, but perhaps not removed");
  // Docker itself removes containers that were run with --rm.
  if (is_gone(*removed)) co_return stopped;
  co_return removed;
}

/// Docker accepts `signal` with a stop since API 1.42; older daemons ignore it silently.
std::optional<Error> ActionExecutor::cannot_signal(const ContainerAction& action) const {
  if (!action.signal || !has_grace(action.operation)) return std::nullopt;
  const std::string spoken = docker_.version().api_version;
  const auto version = docker_client::ApiVersion::parse(spoken);
  if (version && *version >= first_api_with_stop_signal) return std::nullopt;
  return bad_field("signal",
                   "signal needs Docker API " + first_api_with_stop_signal.text() + " with " +
                       std::string(action_name(action.operation)) + "; this daemon " +
                       (spoken.empty() ? "has not been reached yet" : "speaks " + spoken));
}

/// Returns when the daemon has given no sign of life for the length of the task timeout. A daemon
/// that removes many containers may not list them for minutes, and then counts as down, but it
/// still answers a ping.
asio::awaitable<void> ActionExecutor::until_daemon_is_given_up() {
  const Duration patience = herd_.settings.task_timeout;
  for (TimePoint was_up = herd_.clock.now(); herd_.clock.now() - was_up < patience;) {
    co_await herd_.clock.sleep_for(patience / 4);
    bool is_up = herd_.own_status().daemon_up;
    if (!is_up) {
      auto ping = docker_client::ping_request(herd_.clock.now() + slow_ping * patience);
      const auto answer = co_await docker_.call(std::move(ping).as_own_look());
      is_up = answer && answer->ok();
    }
    if (is_up) was_up = herd_.clock.now();
  }
}

/// Waits until `deadline` as long as the daemon gives signs of life.
asio::awaitable<Result<DockerResponse>> ActionExecutor::call_while_up(const ContainerAction& action,
                                                                      TimePoint deadline) {
  Result<DockerResponse> response =
      Error(errc::timeout, "the daemon has stopped answering").at_node(herd_.settings.hostname);
  co_await until_one_ends(take_response(call_for(action, deadline), response),
                          until_daemon_is_given_up());
  co_return response;
}

asio::awaitable<ActionReply> ActionExecutor::act(ContainerAction action, TimePoint deadline) {
  if (action.user) {
    const auto may = co_await guard_.may_act(*action.user, action, deadline);
    if (!may) co_return failure(may.error());
  }
  if (const auto error = cannot_signal(action)) co_return failure(*error);
  const std::string id = action.ids.front();
  const bool changes = changes_container(action.operation);
  Result<DockerResponse> response =
      changes ? co_await call_while_up(action, deadline) : co_await call_for(action, deadline);
  const bool removes = action.operation == ContainerOperation::remove ||
                       action.operation == ContainerOperation::shutdown;
  if (changes) {
    if (removes && response && response->ok()) watcher_.removed(id);
    if (response && response->ok() && ends_process(action)) {
      watcher_.stopped(id);
    } else {
      watcher_.touch(id);
    }
  }
  if (!response) {
    const std::string& hostname = herd_.settings.hostname;
    co_return failure(changes ? with_advice(response.error(), hostname) : response.error());
  }
  ActionReply reply = docker_reply(herd_.settings.hostname, *response);
  if (response->status == 404) {
    reply.body = with_members(reply.body, "\"status\":\"timeout or no such id\"");
  }
  co_return reply;
}

bool ActionExecutor::is_gone(const DockerResponse& removal) {
  return removal.status == 404 || removal.status == 409;
}

Error ActionExecutor::after_change(const Error& error, const std::string& what_is_known) {
  return {error.code == errc::timeout ? errc::timeout : errc::daemon_lost,
          what_is_known + ": " + error.message};
}

}  // namespace dockherd::agent
