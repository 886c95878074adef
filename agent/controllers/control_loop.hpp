// The one loop that runs all controllers of an agent.
//
// A controller compares what is wanted with what is observed, and begins operations for the
// difference. The comparison never waits. Operations run beside the loop, one at a time for each
// key, and a key whose operation has failed is backed off.
#pragma once

#include <functional>
#include <list>
#include <optional>
#include <set>

#include "agent/state/herd.hpp"
#include "base/backoff.hpp"
#include "base/wakeup.hpp"

namespace dockherd::agent {

/// Controllers register in their constructors.
class ControlLoop {
 public:
  /// Returns after how long it is to run again at the latest; nothing: when it is woken.
  using Reconcile = std::function<std::optional<Duration>()>;

  class Controller {
   public:
    Controller(std::string kind, Reconcile reconcile, TimePoint due, Wakeup& loop)
        : kind_(std::move(kind)), reconcile_(std::move(reconcile)), due_(due), loop_(loop) {}

    /// Many calls before the next turn of the loop lead to one run.
    void wake() {
      due_ = TimePoint::min();
      loop_.wake();
    }
    Controller& woken_by(Signal<>& signal) {
      signal.connect([this] { wake(); });
      return *this;
    }

   private:
    friend class ControlLoop;
    std::string kind_;
    Reconcile reconcile_;
    TimePoint due_;
    Wakeup& loop_;
  };

  explicit ControlLoop(Herd& herd);
  void start();

  /// It first runs after `delay`.
  Controller& add(std::string kind, Reconcile reconcile, Duration delay = {});
  /// For a controller of this host's containers: it runs at intervals while the daemon is up and
  /// the agent is not stopping.
  void add_for_host(std::string kind, Duration interval, std::function<void()> reconcile);

  /// Whether no operation runs for the key, and it is not backed off.
  bool is_free(const std::string& key) const;
  /// Drops the operation unless the key is free. After a failure the key is backed off for
  /// `first_delay`, and after more in a row for up to four times as long.
  void begin(const std::string& key, asio::awaitable<Result<void>> operation,
             Duration first_delay = std::chrono::milliseconds(300));
  /// Call this when the wanted state has changed, as past failures say nothing about the new one.
  void reset_backoff(const std::string& key) { failures_.erase(key); }
  std::size_t running() const { return running_.size(); }

  /// Emitted when an operation or a backoff has ended.
  Signal<> key_freed;

 private:
  struct Failure {
    Backoff backoff;
    TimePoint retry_at = {};
  };

  asio::awaitable<void> run();
  void reconcile(Controller& controller, TimePoint now);
  void end_backoffs(TimePoint now);
  TimePoint next_due() const;
  asio::awaitable<void> carry_out(std::string key, asio::awaitable<Result<void>> operation,
                                  Duration first_delay);

  Herd& herd_;
  Wakeup wakeup_;
  std::list<Controller> controllers_;
  std::set<std::string> running_;
  std::map<std::string, Failure> failures_;
  std::set<TimePoint> retries_;
  TimePoint pruned_{};
};

}  // namespace dockherd::agent
