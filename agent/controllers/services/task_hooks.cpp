#include "agent/controllers/services/task_hooks.hpp"

#include "base/text.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds hook_poll_interval{100};

/// Returns the exit code.
asio::awaitable<Result<json>> run_hook(Clock& clock, HostDaemon daemon, json hook,
                                       std::string container, TimePoint deadline) {
  engine_api::NodeCall create("POST", "/containers/" + container + "/exec");
  create.content_type = "application/json";
  create.body = dump_json(hook);
  const auto created = co_await daemon.call(std::move(create));
  if (!created) co_return created.error();
  const std::string path = "/exec/" + find_text(json_or_null(*created), "Id");
  json start{{"Detach", true}};
  if (auto started = co_await daemon.post(path + "/start", std::move(start)); !started)
    co_return started.error();
  while (clock.now() < deadline) {
    co_await clock.sleep_for(hook_poll_interval);
    const auto state = co_await daemon.find(path + "/json");
    if (!state) co_return state.error();
    if (state->is_null()) co_return Error(errc::declined, "its container has exited");
    const json& code = member_at(*state, {"ExitCode"});
    if (member_at(*state, {"Running"}) != true && code.is_number()) co_return code;
  }
  co_return Error(errc::declined, "it timed out");
}

}  // namespace

asio::awaitable<Result<void>> run_hooks(Clock& clock, HostDaemon daemon, json hooks,
                                        std::string moment, std::string container,
                                        Duration longest) {
  const TimePoint deadline = clock.now() + longest;
  const json list = member_at(hooks, {moment});
  for (const json& hook : list) {
    const auto code = co_await run_hook(clock, daemon, hook, container, deadline);
    if (code && *code == 0) continue;
    const std::string command = shortened(join(strings_in(member_at(hook, {"Cmd"})), " "), 80);
    co_return Error(errc::declined,
                    "the hook " + quote_json(command) + " has failed: " +
                        (code ? "exit code " + dump_json(*code) : code.error().message));
  }
  co_return Result<void>();
}

}  // namespace dockherd::agent
