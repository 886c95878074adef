#include "agent/service_notifier.hpp"

#include <unistd.h>

#include <algorithm>
#include <boost/asio/buffer.hpp>
#include <cstdint>
#include <cstdlib>
#include <string_view>
#include <utility>
#include "base/split.hpp"

namespace dockherd::agent {

namespace {

/// The time between two looks at the agent's state: until it is ready, and after that. A watchdog
/// may ask for shorter times.
constexpr std::chrono::milliseconds starting_turn{100};
constexpr std::chrono::milliseconds longest_turn{5'000};

std::string_view environment_value(const char* name) {
  const char* value = std::getenv(name);
  return value != nullptr ? value : "";
}

}  // namespace

ServiceSupervisor ServiceSupervisor::from_environment() {
  ServiceSupervisor supervisor;
  supervisor.socket = environment_value("NOTIFY_SOCKET");
  // Without WATCHDOG_PID the watchdog is for this process; with it, it may be for a parent process.
  const std::string_view whose = environment_value("WATCHDOG_PID");
  if (whose.empty() || number_of<pid_t>(whose) == ::getpid()) {
    supervisor.watchdog = std::chrono::microseconds(
        number_of<std::uint64_t>(environment_value("WATCHDOG_USEC")).value_or(0));
  }
  return supervisor;
}

ServiceNotifier::ServiceNotifier(asio::any_io_executor executor, Clock& clock,
                                 ServiceSupervisor supervisor, Logger log)
    : clock_(clock),
      supervisor_(std::move(supervisor)),
      log_(std::move(log)),
      socket_(executor),
      tasks_(executor, log_) {}

void ServiceNotifier::start(Look look) {
  if (supervisor_.socket.empty()) return;
  look_ = std::move(look);
  started_ = clock_.now();
  tasks_.spawn("service notifier", notify());
}

asio::awaitable<void> ServiceNotifier::notify() {
  std::chrono::microseconds turn = longest_turn;
  const bool watched = supervisor_.watchdog.count() > 0;
  if (watched) turn = std::min(turn, supervisor_.watchdog / 2);
  while (!told_ready_) {
    tell_state();
    if (!told_ready_) co_await clock_.sleep_for(starting_turn);
  }
  while (true) {
    if (watched) send("WATCHDOG=1");
    co_await clock_.sleep_for(turn);
    tell_state();
  }
}

void ServiceNotifier::tell_state() {
  const ServiceState state = look_();
  if (std::string status = state.sentence(); status != told_status_ && send("STATUS=" + status)) {
    told_status_ = std::move(status);
  }
  if (told_ready_) return;
  if (state.daemon_listed || clock_.now() - started_ >= patience) told_ready_ = send("READY=1");
}

void ServiceNotifier::reload_begins() {
  if (!told_ready_) return;
  const auto now = std::chrono::duration_cast<std::chrono::microseconds>(
      clock_.now().time_since_epoch());  // CLOCK_MONOTONIC, as systemd requires.
  send("RELOADING=1\nMONOTONIC_USEC=" + std::to_string(now.count()));
}

void ServiceNotifier::reload_ended() {
  // If it cannot be sent, tell_state() tries again at the next turn.
  if (told_ready_) told_ready_ = send("READY=1");
}

void ServiceNotifier::stop_takes(std::chrono::microseconds time) {
  if (!supervisor_.socket.empty()) send("EXTEND_TIMEOUT_USEC=" + std::to_string(time.count()));
}

asio::awaitable<void> ServiceNotifier::stop(bool goes_on) {
  if (!supervisor_.socket.empty()) send(goes_on ? "WATCHDOG=1" : "STOPPING=1");
  co_await tasks_.close();
}

bool ServiceNotifier::send(const std::string& lines) {
  boost::system::error_code failure;
  if (!socket_.is_open()) {
    socket_.open(asio::local::datagram_protocol(), failure);
    // The loop must not wait for a service supervisor that does not read.
    if (!failure) socket_.non_blocking(true, failure);
  }
  std::string path = supervisor_.socket;
  if (path.front() == '@') path.front() = '\0';
  if (!failure) {
    try {
      const asio::local::datagram_protocol::endpoint supervisor(path);
      socket_.send_to(asio::buffer(lines), supervisor, 0, failure);
    } catch (const boost::system::system_error& error) {  // A path that is too long.
      failure = error.code();
    }
  }
  if (failure && !std::exchange(failed_, true)) {
    log_->warn("the service supervisor cannot be notified socket={} error={}",
               loggable(supervisor_.socket), failure.message());
  }
  return !failure;
}

}  // namespace dockherd::agent
