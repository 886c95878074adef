// A daemon that makes the socket again while the one before it goes on: the agent goes over as a
// whole.
#include "docker_client/socket_watch.hpp"

#include <gmock/gmock.h>

#include "tests/unit/docker_client/engine_fixture.hpp"

namespace dockherd::docker_client {
namespace {

class ReplacedSocket : public EngineClientTest {
 protected:
  static asio::awaitable<void> listen(EngineClient& client, DockerRequest request, bool& opened,
                                      std::optional<Result<void>>& end) {
    std::function<void()> on_open = [&opened] { opened = true; };
    std::function<void(std::string_view)> on_line = [](std::string_view) {};
    end = co_await client.stream_lines(std::move(request), std::move(on_open), std::move(on_line));
  }

  /// The old daemon's connections stand.
  void replace() { successor.emplace(context.get_executor(), other, "unix://" + path()); }
  void TearDown() override {
    if (successor) run(successor->close());
  }

  fakes::DaemonModel other;
  std::optional<fakes::FakeDockerdServer> successor;
};

TEST_F(ReplacedSocket, all_calls_go_to_the_new_daemon) {
  create("old");
  ASSERT_TRUE(call(ping_request(soon())));  // Leaves a connection that is kept.
  replace();
  other.create("new", "busybox", WallTime(1s));
  EXPECT_EQ(call(inspect_request("new", soon()))->status, 200);
  EXPECT_EQ(call(inspect_request("old", soon()))->status, 404);
  EXPECT_EQ(create("newer")->status, 201);
  EXPECT_EQ(other.containers().size(), 2u);
}

TEST_F(ReplacedSocket, the_stream_of_the_old_daemon_ends) {
  bool opened = false;
  std::optional<Result<void>> end;
  tasks.spawn("events", listen(*client, events_request(std::nullopt, {}, soon()), opened, end));
  spin([&] { return opened; });
  replace();
  spin([&] { return end.has_value(); });
  ASSERT_TRUE(end->has_error());
  EXPECT_EQ(end->error().code, errc::daemon_lost);
}

TEST_F(ReplacedSocket, is_seen_once_and_none_at_all_is_no_other) {
  SocketWatch watch(path());
  EXPECT_FALSE(watch.has_changed());
  server.stop();
  EXPECT_FALSE(watch.has_changed());
  replace();
  EXPECT_TRUE(watch.has_changed());
  EXPECT_FALSE(watch.has_changed());
}

}  // namespace
}  // namespace dockherd::docker_client
