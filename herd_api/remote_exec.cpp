#include "herd_api/remote_exec.hpp"

#include "base/json_reader.hpp"
#include "base/limits.hpp"
#include "base/object_text.hpp"
#include "docker_client/docker_codec.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/owned_view.hpp"
#include "engine_api/herd/owner_lookup.hpp"

namespace dockherd::herd_api {

using engine_api::NodeCall;

namespace {

constexpr std::chrono::milliseconds look_again{20};
constexpr std::chrono::seconds begins_within{2};
constexpr std::chrono::seconds ends_within{5};

}  // namespace

/// The answer's body, when it is a success.
asio::awaitable<Result<std::string>> RemoteExec::call(std::string method, std::string target,
                                                      std::string body) {
  NodeCall question(std::move(method), std::move(target));
  question.body = std::move(body);
  question.in_name_of = caller_;
  const TimePoint deadline = context_.clock.now() + limits::refusal_timeout;
  auto answer = co_await call_node(context_, node_, std::move(question), deadline);
  if (!answer) co_return answer.error();
  if (!answer->ok()) {
    Error refusal(errc::docker_refused, docker_client::error_message(answer->body));
    refusal.docker_status = answer->status;
    co_return refusal;
  }
  co_return std::move(answer->body);
}

asio::awaitable<Result<void>> RemoteExec::start(engine_api::FoundContainer container,
                                                ConsoleQuery wanted) {
  node_ = std::move(container.node);
  // Another host checks the owner itself. This host's daemon knows no owners, so check here.
  if (!only_of_.empty() && node_.self) {
    const auto owner = co_await container_owner(context_, container.id);
    if (!owner || *owner != only_of_) {
      co_return Error(errc::not_found, engine_api::no_such_container(wanted.container));
    }
  }
  const auto made =
      co_await call("POST", "/containers/" + docker_client::url_encode(container.id) + "/exec",
                    wanted.exec_body());
  // Another host's error names the container's id, which the caller must not learn.
  if (!made && restricted() && made.error().docker_status == 404) {
    co_return Error(errc::not_found, engine_api::no_such_container(wanted.container));
  }
  if (!made) co_return made.error();
  const auto id = docker_client::created_id(*made);
  if (!id) co_return Error(errc::daemon_lost, "the daemon did not return the id of the exec");
  id_ = docker_client::url_encode(*id);
  co_return co_await take_stream(wanted.terminal);
}

asio::awaitable<Result<void>> RemoteExec::take_stream(bool terminal) {
  const std::string body = dump_json(json{{"Detach", false}, {"Tty", terminal}});
  http::RequestHead head("POST", "/exec/" + id_ + "/start");
  head.headers = {{"Content-Type", "application/json"},
                  {"Content-Length", std::to_string(body.size())},
                  {"Connection", "Upgrade"},
                  {"Upgrade", "tcp"}};
  add_node_header(node_, caller_, head.headers);
  call_ = std::make_unique<http::UpstreamCall>(context_.upstreams, upstream_of(context_, node_));
  const TimePoint deadline = context_.clock.now() + limits::refusal_timeout;
  auto begun = co_await call_->send(std::move(head), body, deadline);
  if (begun) begun = co_await call_->read_final_head(deadline);
  if (!begun) co_return begun.error();
  if (call_->ends_with_connection()) {
    call_->outlive_loss();
    co_return Result<void>();
  }
  auto refusal = co_await call_->read_whole(limits::refusal_bytes, deadline);
  co_return Error(errc::docker_refused,
                  refusal ? docker_client::error_message(refusal->body) : refusal.error().message);
}

asio::awaitable<void> RemoteExec::resize(TerminalSize size) {
  const std::string target = "/exec/" + id_ + "/resize?h=" + std::to_string(size.rows) +
                             "&w=" + std::to_string(size.columns);
  const TimePoint end = context_.clock.now() + begins_within;
  for (;;) {
    const auto resized = co_await call("POST", target, "");
    const bool too_early = !resized && !had_size_ && context_.clock.now() < end;
    if (!too_early) break;
    co_await context_.clock.sleep_for(look_again);
  }
  had_size_ = true;
}

/// dockerd ends the stream a moment before it knows the exit code, so this asks until it does.
asio::awaitable<std::optional<std::int64_t>> RemoteExec::exit_code() {
  const TimePoint end = context_.clock.now() + ends_within;
  for (;;) {
    const auto inspected = co_await call("GET", "/exec/" + id_ + "/json", "");
    if (!inspected) co_return std::nullopt;
    const auto exec = ObjectText::sliced(*inspected);
    const auto code = exec ? integer_of(exec->find("ExitCode")) : std::nullopt;
    if (code && exec->find("Running") == "false") co_return code;
    if (context_.clock.now() > end) co_return std::nullopt;
    co_await context_.clock.sleep_for(look_again);
  }
}

}  // namespace dockherd::herd_api
