// Which connections the pool uses again.
#include "http/upstream_pool.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/use_future.hpp>
#include <filesystem>

namespace dockherd::http {
namespace {

using Local = asio::local::stream_protocol;

class LocalUpstream : public ::testing::Test {
 public:
  ~LocalUpstream() override { std::filesystem::remove(path); }

 protected:
  /// A call that has gone well.
  void call() {
    const auto connect = [this]() -> asio::awaitable<void> {
      auto lease = co_await pool.connect(address, clock.now() + std::chrono::seconds(20));
      EXPECT_TRUE(lease.has_value());
      if (lease) (*lease)->keep();
    };
    auto done = asio::co_spawn(context, connect(), asio::use_future);
    while (done.wait_for(std::chrono::seconds(0)) != std::future_status::ready) context.run_one();
    done.get();
  }

  const std::string path = "/tmp/dockherd-pool-" + std::to_string(::getpid()) + ".sock";
  const std::string address = "unix://" + path;
  asio::io_context context;
  SystemClock clock;
  TaskGroup tasks{context.get_executor(), null_logger()};
  UpstreamPool pool{context.get_executor(), clock, tasks};
  Local::acceptor daemon{context, Local::endpoint(path)};
};

TEST_F(LocalUpstream, has_its_connections_used_again) {
  EXPECT_EQ(pool.idle(address), nullptr);
  call();
  EXPECT_NE(pool.idle(address), nullptr);
}

TEST_F(LocalUpstream, that_was_started_again_gets_new_ones_though_the_old_one_lives) {
  call();
  std::filesystem::remove(path);
  const Local::acceptor next(context, Local::endpoint(path));
  EXPECT_EQ(pool.idle(address), nullptr);
}

}  // namespace
}  // namespace dockherd::http
