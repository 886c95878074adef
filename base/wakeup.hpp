// Lets a loop sleep until there is something to do.
#pragma once

#include <boost/asio/experimental/channel.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "base/with_deadline.hpp"

namespace dockherd {

/// One task waits. A wake() while it does not is kept for its next wait.
class Wakeup {
 public:
  explicit Wakeup(const asio::any_io_executor& executor) : channel_(executor, 1) {}

  void wake() { channel_.try_send(boost::system::error_code()); }
  asio::awaitable<void> wait() { co_await channel_.async_receive(asio::use_awaitable); }
  asio::awaitable<void> wait(Clock& clock, Duration at_most) {
    co_await with_deadline(clock, wait(), clock.now() + at_most);
  }

 private:
  asio::experimental::channel<void(boost::system::error_code)> channel_;
};

}  // namespace dockherd
