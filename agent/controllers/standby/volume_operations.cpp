#include "agent/controllers/standby/volume_operations.hpp"

#include "agent/controllers/standby/volume_steps.hpp"
#include "base/hex.hpp"
#include "base/with_deadline.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds longest_look{1}, longest_absence{15};
constexpr std::chrono::milliseconds step_poll_interval{100};
constexpr std::chrono::minutes result_kept_for{10};

}  // namespace

json VolumeOperations::begin(Work work) {
  // Whoever knows it may read the result.
  const std::string id = hex_of(herd_.random()) + hex_of(herd_.random());
  const auto operation = std::make_shared<Operation>(
      Operation{std::move(work), {}, std::make_shared<SharedEnd>(herd_.tasks.executor())});
  operations_[id] = operation;
  herd_.tasks.spawn("operation on a volume", run(id, operation));
  return {{"host", herd_.settings.hostname}, {"operation", id}};
}

asio::awaitable<void> VolumeOperations::run(std::string id, std::shared_ptr<Operation> operation) {
  operation->outcome = co_await operation->work(operation->progress);
  operation->end->come();
  co_await herd_.clock.sleep_for(result_kept_for);
  operations_.erase(id);
}

asio::awaitable<Result<json>> VolumeOperations::look_at(std::string id) {
  if (!operations_.contains(id))
    co_return Error(errc::not_found,
                    "it does not know this operation: its agent may have restarted");
  const std::shared_ptr<Operation> operation = operations_[id];
  // A new step ends the wait, so that users also see the short ones.
  const std::string step = operation->progress.step;
  for (const TimePoint deadline = herd_.clock.now() + longest_look;
       !operation->outcome && operation->progress.step == step && herd_.clock.now() < deadline;)
    co_await with_deadline(herd_.clock, SharedEnd::wait(operation->end),
                           herd_.clock.now() + step_poll_interval);
  const std::optional<Result<json>>& outcome = operation->outcome;
  if (outcome && !*outcome) co_return Error(errc::declined, outcome->error().message);
  const json answer{{"done", outcome.has_value()},
                    {"step", operation->progress.step},
                    {"bytes", operation->progress.bytes},
                    {"result", outcome ? **outcome : json()}};
  co_return answer;
}

asio::awaitable<Result<json>> look_at_operation(Herd& herd, std::string host, std::string id) {
  const json question{{"id", std::move(id)}};
  for (const TimePoint deadline = herd.clock.now() + longest_absence;;) {
    auto answer = co_await ask_about_volume(herd, host, "wait", question, longest_absence);
    const bool is_lost = !answer && (answer.error().code == errc::peer_lost ||
                                     answer.error().code == errc::not_sent);
    if (!is_lost || herd.clock.now() > deadline) co_return answer;
    co_await herd.clock.sleep_for(longest_look);
  }
}

asio::awaitable<Result<json>> result_of_operation(Herd& herd, Result<json> begun) {
  if (!begun) co_return begun;
  for (;;) {
    const auto answer =
        co_await look_at_operation(herd, find_text(*begun, "host"), find_text(*begun, "operation"));
    if (!answer) co_return answer;
    if (member_at(*answer, {"done"}) == true) co_return member_at(*answer, {"result"});
  }
}

}  // namespace dockherd::agent
