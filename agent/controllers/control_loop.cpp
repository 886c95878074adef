#include "agent/controllers/control_loop.hpp"

#include <algorithm>

namespace dockherd::agent {

namespace {

constexpr int longest_delay_factor = 4;
constexpr std::uint64_t most_jitter_ms = 200;
constexpr std::chrono::minutes failures_remembered_for{1};
constexpr std::chrono::seconds delay_after_exception{10};
/// Controllers that poll at multiples of this run together, so that an idle agent wakes up less
/// often.
constexpr std::chrono::milliseconds polling_beat{250};

}  // namespace

ControlLoop::ControlLoop(Herd& herd) : herd_(herd), wakeup_(herd.tasks.executor()) {
  // Most operations fail because a host is away.
  herd.events.peer_joined.connect([this](const NodeId&) { failures_.clear(); });
}

void ControlLoop::start() {
  herd_.tasks.spawn("control loop", run());
}

ControlLoop::Controller& ControlLoop::add(std::string kind, Reconcile reconcile, Duration delay) {
  return controllers_.emplace_back(std::move(kind), std::move(reconcile), herd_.clock.now() + delay,
                                   wakeup_);
}

void ControlLoop::add_for_host(std::string kind, Duration interval,
                               std::function<void()> reconcile) {
  Reconcile while_up = [this, interval, reconcile = std::move(reconcile)] {
    if (herd_.own_status().daemon_up && !herd_.stopping) reconcile();
    return interval;
  };
  add(std::move(kind), std::move(while_up), interval);
}

asio::awaitable<void> ControlLoop::run() {
  for (;;) {
    const TimePoint began = herd_.clock.now();
    end_backoffs(began);
    for (Controller& controller : controllers_) {
      if (controller.due_ <= began) reconcile(controller, began);
    }
    // Comparing takes at most a tenth of the agent's time, however much there is to compare.
    co_await herd_.clock.sleep_for(9 * (herd_.clock.now() - began));
    const TimePoint next = next_due(), now = herd_.clock.now();
    if (next == TimePoint::max()) {
      co_await wakeup_.wait();
    } else if (next > now) {
      co_await wakeup_.wait(herd_.clock, next - now);
    }
  }
}

/// A fault in one controller must not stop the others.
void ControlLoop::reconcile(Controller& controller, TimePoint now) {
  controller.due_ = TimePoint::max();
  std::optional<Duration> again = delay_after_exception;
  try {
    again = controller.reconcile_();
  } catch (const std::exception& error) {
    herd_.log->error("a controller has failed kind={} error={}", controller.kind_, error.what());
  }
  if (!again) return;
  TimePoint due = now + *again;
  if (*again > Duration() && *again % polling_beat == Duration())
    due -= due.time_since_epoch() % polling_beat;
  controller.due_ = std::min(controller.due_, due);
}

void ControlLoop::end_backoffs(TimePoint now) {
  if (retries_.empty() || *retries_.begin() > now) return;
  retries_.erase(retries_.begin(), retries_.upper_bound(now));
  key_freed.emit();
  if (now - pruned_ < failures_remembered_for) return;
  pruned_ = now;
  std::erase_if(failures_, [now](const auto& each) {
    return now - each.second.retry_at > failures_remembered_for;
  });
}

TimePoint ControlLoop::next_due() const {
  TimePoint next = retries_.empty() ? TimePoint::max() : *retries_.begin();
  for (const Controller& controller : controllers_) next = std::min(next, controller.due_);
  return next;
}

bool ControlLoop::is_free(const std::string& key) const {
  const auto failure = failures_.find(key);
  return !running_.contains(key) &&
         (failure == failures_.end() || failure->second.retry_at <= herd_.clock.now());
}

void ControlLoop::begin(const std::string& key, asio::awaitable<Result<void>> operation,
                        Duration first_delay) {
  if (!is_free(key)) return;
  running_.insert(key);
  herd_.tasks.spawn("operation", carry_out(key, std::move(operation), first_delay));
}

asio::awaitable<void> ControlLoop::carry_out(std::string key,
                                             asio::awaitable<Result<void>> operation,
                                             Duration first_delay) {
  const auto outcome = co_await std::move(operation);
  running_.erase(key);
  if (outcome) {
    failures_.erase(key);
    key_freed.emit();
    co_return;
  }
  herd_.log->debug("an operation is backed off key={} reason={}", key,
                   loggable(outcome.error().message, 256));
  const Failure first{Backoff(first_delay, longest_delay_factor * first_delay)};
  Failure& failure = failures_.emplace(key, first).first->second;
  // Jitter, so that two leaders do not retry in step.
  failure.retry_at = herd_.clock.now() + failure.backoff.next() +
                     std::chrono::milliseconds(herd_.random() % most_jitter_ms);
  retries_.insert(failure.retry_at);
  wakeup_.wake();
}

}  // namespace dockherd::agent
