// The end of a piece of work that one task does and others wait for.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <memory>

namespace dockherd {

namespace asio = boost::asio;

/// Owned by the task that does the work and by those that wait.
class SharedEnd {
 public:
  explicit SharedEnd(const asio::any_io_executor& executor)
      : timer_(executor, asio::steady_timer::time_point::max()) {}

  /// Wakes all who wait.
  void come() {
    has_come_ = true;
    timer_.cancel();
  }

  /// `end` is a copy, so that it lives as long as it is waited for.
  static asio::awaitable<void> wait(std::shared_ptr<SharedEnd> end) {
    boost::system::error_code woken;
    if (end->has_come_) co_return;
    co_await end->timer_.async_wait(asio::redirect_error(asio::use_awaitable, woken));
  }

 private:
  asio::steady_timer timer_;  // Never expires.
  bool has_come_ = false;
};

}  // namespace dockherd
