#include "agent/controllers/standby/fence.hpp"

#include <fmt/format.h>

#include "base/with_deadline.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds fence_retry_interval{250};
constexpr std::chrono::seconds fence_answer_timeout{5};

}  // namespace

Fence::Fence(Herd& herd, VolumeTools& tools, ControlLoop& loop)
    : herd_(herd),
      tools_(tools),
      loop_(loop),
      controller_(loop.add("fence", [this] { return reconcile(); })) {}

void Fence::set(Deadlines deadlines) {
  if (deadlines == wanted_) return;
  wanted_ = std::move(deadlines);
  is_outdated_ = true;
  controller_.wake();
}

std::optional<Duration> Fence::reconcile() {
  if (!is_outdated_) return std::nullopt;
  if (herd_.own_status().daemon_up) loop_.begin("fence", update());
  return fence_retry_interval;
}

asio::awaitable<Result<void>> Fence::update() {
  Result<void> done;
  if (wanted_.empty()) {
    is_outdated_ = false;
    helper_ = nullptr;
    // With live restore, a helper outlives its connection.
    done = co_await tools_.remove_fence();
  } else {
    done = co_await send_deadlines();
  }
  if (!std::exchange(has_failed_, !done) && !done)
    herd_.log->warn("the helper that guards an automatic failover has failed error={}",
                    loggable(done.error().message, 256));
  if (done) co_return done;
  helper_ = nullptr;
  is_outdated_ = true;
  controller_.wake();
  co_return done;
}

asio::awaitable<Result<void>> Fence::send_deadlines() {
  if (!helper_) {
    const auto started = co_await tools_.start_fence();
    if (!started) co_return started.error();
    helper_ = *started;
  }
  is_outdated_ = wanted_.empty();
  const TimePoint now = herd_.clock.now();
  std::string order = "fence " + cgroups_mount;
  for (const auto& [container, deadline] : wanted_)
    order += fmt::format(" {} {}", container, milliseconds_until(now, deadline).count());
  auto telling = helper_->tell(std::move(order));
  auto told = co_await with_deadline(herd_.clock, std::move(telling), now + fence_answer_timeout);
  if (!told) co_return Error(errc::timeout, "it does not answer");
  co_return *told;
}

}  // namespace dockherd::agent
