// One end of a connection on loopback, the other end a plain socket.
#include "http/connection.hpp"

#include <gtest/gtest.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>

namespace dockherd::http {
namespace {

using asio::ip::tcp;

TEST(Connection, tells_everyone_who_reads_that_the_other_side_has_ended) {
  asio::io_context context;
  const SystemClock clock;
  tcp::acceptor acceptor(context, tcp::endpoint(asio::ip::address_v4::loopback(), 0));
  tcp::socket other(context);
  other.connect(acceptor.local_endpoint());
  Connection connection(Connection::without_delay(acceptor.accept()), clock);
  other.shutdown(tcp::socket::shutdown_send);

  int told = 0;
  const auto read_thrice = [&]() -> asio::awaitable<void> {
    for (int i = 0; i < 3; ++i) {
      const auto end = co_await connection.read_some(10);
      if (end == Connection::ReadEnd::ended) ++told;
    }
  };
  auto done = asio::co_spawn(context, read_thrice(), asio::use_future);
  context.run_for(std::chrono::seconds(20));
  ASSERT_EQ(done.wait_for(std::chrono::seconds(0)), std::future_status::ready);
  done.get();
  EXPECT_EQ(told, 3);
}

}  // namespace
}  // namespace dockherd::http
