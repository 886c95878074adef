// Splits long work into pieces, so that the event loop can do other work between them. No I/O.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <memory>

namespace dockherd {

/// Allows one piece of long work per turn of the event loop, however many tasks have such
/// work. So other tasks never wait for more than one piece, which should take a millisecond or two.
/// First come, first served; a task calls next() again for each piece.
class Turns {
 public:
  explicit Turns(boost::asio::any_io_executor executor);
  ~Turns();
  Turns(Turns&&) noexcept;
  Turns& operator=(Turns&&) = delete;

  /// Returns when the caller may do a piece. Throws operation_aborted when cancelled.
  boost::asio::awaitable<void> next();

 private:
  struct State;
  std::shared_ptr<State> state_;  // Shared with the handler that the event loop may still call.
};

}  // namespace dockherd
