// Tells systemd how the agent is, by the protocol of sd_notify(3): lines in a datagram to the
// socket that the unit's environment names. Must not know where the figures come from.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/local/datagram_protocol.hpp>
#include <chrono>
#include <functional>
#include <string>

#include "agent/state/service_state.hpp"
#include "base/clock.hpp"
#include "base/log.hpp"
#include "base/task_group.hpp"

namespace dockherd::agent {

/// Who supervises this process, according to its environment.
struct ServiceSupervisor {
  std::string socket;                    ///< $NOTIFY_SOCKET; '@' first: abstract. Empty: none.
  std::chrono::microseconds watchdog{};  ///< $WATCHDOG_USEC, if it is for us; 0: none.

  static ServiceSupervisor from_environment();
};

/// Sends READY=1 when the daemon's containers are listed, or after `patience`: an agent is
/// useful even while its daemon is down, and services that start after it must not wait for ever.
/// Sends STATUS= when the status changes, and WATCHDOG=1 from the event loop, so that systemd
/// notices a stuck loop.
/// Lifecycle: start(), and co_await stop() before what `look` uses is destroyed. Does nothing
/// without a supervisor.
class ServiceNotifier {
 public:
  using Look = std::function<ServiceState()>;
  static constexpr std::chrono::seconds patience{5};

  ServiceNotifier(asio::any_io_executor executor, Clock& clock, ServiceSupervisor supervisor,
                  Logger log);

  void start(Look look);
  /// Call these before and after a reload, so that `systemctl reload` returns when it is done.
  void reload_begins();
  void reload_ended();
  /// Asks systemd to wait this long for the stop.
  void stop_takes(std::chrono::microseconds time);
  /// `goes_on`: the process does, with another notifier.
  asio::awaitable<void> stop(bool goes_on = false);

 private:
  asio::awaitable<void> notify();
  void tell_state();
  /// False when the message could not be sent; a new one is sent at the next turn.
  bool send(const std::string& lines);

  Clock& clock_;
  ServiceSupervisor supervisor_;
  Logger log_;
  asio::local::datagram_protocol::socket socket_;
  TaskGroup tasks_;
  Look look_;
  TimePoint started_{};
  bool told_ready_ = false;
  std::string told_status_;
  bool failed_ = false;  // A failure is logged once.
};

}  // namespace dockherd::agent
