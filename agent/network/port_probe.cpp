#include "agent/network/port_probe.hpp"

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "base/with_deadline.hpp"

namespace dockherd::agent {

namespace {

asio::awaitable<PortState> try_connection(asio::ip::tcp::endpoint endpoint) {
  boost::system::error_code failure;
  const auto executor = co_await asio::this_coro::executor;
  asio::ip::tcp::socket socket(executor);
  co_await socket.async_connect(endpoint, asio::redirect_error(asio::use_awaitable, failure));
  if (!failure) co_return PortState::open;
  co_return failure == asio::error::connection_refused ? PortState::refused : PortState::unknown;
}

}  // namespace

asio::awaitable<PortState> probe_port(Clock& clock, std::string address, std::uint16_t port,
                                      Duration timeout) {
  boost::system::error_code failure;
  const asio::ip::tcp::endpoint endpoint(asio::ip::make_address(address, failure), port);
  if (failure) co_return PortState::unknown;
  const auto state = co_await with_deadline(clock, try_connection(endpoint), clock.now() + timeout);
  co_return state.value_or(PortState::unknown);
}

}  // namespace dockherd::agent
