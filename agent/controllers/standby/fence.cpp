#include "agent/controllers/standby/fence.hpp"

#include <fmt/format.h>

#include "base/with_deadline.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds fence_retry_interval{250};
constexpr std::chrono::seconds fence_answer_timeout{5}, fence_stuck_after{1};

}  // namespace

Fence::Fence(Herd& herd, VolumeTools& tools, ControlLoop& loop)
    : herd_(herd),
      tools_(tools),
      loop_(loop),
      controller_(loop.add("fence", [this] { return reconcile(); })) {
  herd.events.daemon_returned.connect([this] {
    is_outdated_ |= is_armed_;
    controller_.wake();
  });
}

bool Fence::is_stuck() const {
  return is_armed_ && waiting_since_ && herd_.clock.now() - *waiting_since_ > fence_stuck_after;
}

void Fence::set(Owner owner, Deadlines deadlines) {
  if (deadlines == by_owner_[owner]) return;
  by_owner_[owner] = std::move(deadlines);
  wanted_.clear();
  for (const auto& [each_owner, its_deadlines] : by_owner_) {
    for (const auto& [container, deadline] : its_deadlines) {
      TimePoint& earliest = wanted_.try_emplace(container, deadline).first->second;
      earliest = std::min(earliest, deadline);
    }
  }
  is_outdated_ = true;
  controller_.wake();
}

std::optional<Duration> Fence::reconcile() {
  if (!is_outdated_) return std::nullopt;
  if (herd_.own_status().daemon_up) loop_.begin("fence", update());
  return fence_retry_interval;
}

asio::awaitable<Result<void>> Fence::update() {
  waiting_since_ = waiting_since_.value_or(herd_.clock.now());
  Result<void> done;
  if (wanted_.empty()) helper_ = nullptr;
  // With live restore, a helper outlives its connection.
  if (!helper_) done = co_await tools_.remove_fence();
  // A daemon that answers has killed it, even if it cannot delete its files.
  if (!helper_ && (done || done.error().docker_status != 0)) is_armed_ = false;
  is_outdated_ = false;
  if (done && !wanted_.empty()) done = co_await send_deadlines();
  if (done) waiting_since_.reset();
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
  is_armed_ = true;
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
