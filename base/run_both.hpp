// Two coroutines that belong together, run at once by a third. Must not know what they do.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/deferred.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/experimental/parallel_group.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/system/system_error.hpp>
#include <exception>
#include <utility>

#include "base/cancellation.hpp"

namespace dockherd {

namespace asio = boost::asio;

namespace detail {

template <typename Condition>
asio::awaitable<void> run_both(asio::awaitable<void> first, asio::awaitable<void> second,
                               Condition condition) {
  const auto executor = co_await asio::this_coro::executor;
  auto [order, first_failure, second_failure] =
      co_await asio::experimental::make_parallel_group(
          asio::co_spawn(executor, std::move(first), asio::deferred),
          asio::co_spawn(executor, std::move(second), asio::deferred))
          .async_wait(condition, asio::deferred);
  const auto state = co_await asio::this_coro::cancellation_state;
  if (state.cancelled() != asio::cancellation_type::none) {
    throw boost::system::system_error(asio::error::operation_aborted);
  }
  if (first_failure && !is_cancellation(first_failure)) std::rethrow_exception(first_failure);
  if (second_failure && !is_cancellation(second_failure)) std::rethrow_exception(second_failure);
}

}  // namespace detail

/// Returns when both have ended. If one throws, the other is cancelled and waited for, and the
/// exception is rethrown. If the caller is cancelled, so are both, and operation_aborted is thrown.
inline asio::awaitable<void> until_both_end(asio::awaitable<void> first,
                                            asio::awaitable<void> second) {
  return detail::run_both(std::move(first), std::move(second),
                          asio::experimental::wait_for_one_error());
}

/// The same, but the end of one cancels the other.
inline asio::awaitable<void> until_one_ends(asio::awaitable<void> first,
                                            asio::awaitable<void> second) {
  return detail::run_both(std::move(first), std::move(second), asio::experimental::wait_for_one());
}

}  // namespace dockherd
