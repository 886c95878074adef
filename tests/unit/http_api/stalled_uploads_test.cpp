// Clients that send much of a request and then nothing more.
#include <gmock/gmock.h>

#include "tests/unit/http_api/loopback.hpp"

namespace dockherd::http_api {
namespace {

using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::StartsWith;

constexpr std::size_t sent_bytes = 300u << 10;

std::string large_action() {
  return "{" + std::string(sent_bytes, ' ') + "}";
}

class StalledUploads : public Loopback {
 protected:
  StalledUploads() { settings.max_bodies_bytes = 2u << 20; }

  /// One that sends less than it has announced.
  Client begin() const {
    Client client = connect();
    client.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 1000000\r\n\r\n" +
                std::string(sent_bytes, ' '));
    return client;
  }
};

TEST_F(StalledUploads, hold_no_more_than_their_common_bound) {
  start();
  std::vector<Client> stalled;
  std::size_t most = 0;
  for (int i = 0; i < 30; ++i) {
    stalled.push_back(begin());
    most = std::max(most, body_bytes());
  }
  // Whoever has no room is told so at once.
  ASSERT_TRUE(eventually([&] {
    most = std::max(most, body_bytes());
    return stalled.back().has_answer();
  }));
  EXPECT_LE(most, settings.max_bodies_bytes);
  EXPECT_GE(most, sent_bytes);
  const std::string refusal = stalled.back().response();
  EXPECT_THAT(refusal, StartsWith("HTTP/1.1 503 "));
  EXPECT_THAT(refusal, HasSubstr("try again soon"));
  EXPECT_THAT(refusal, HasSubstr("Retry-After: "));
  // Nobody else notices.
  EXPECT_THAT(connect().ask(post("{}")), EndsWith("{\"echo\":2}"));
  stalled.clear();
  ASSERT_TRUE(eventually([&] { return body_bytes() == 0; }));
  EXPECT_THAT(connect().ask(post(large_action())),
              EndsWith("{\"echo\":" + std::to_string(large_action().size()) + "}"));
}

TEST_F(StalledUploads, hold_their_room_until_they_are_answered) {
  std::atomic<bool> go_on = false;
  cluster.handler = [&](std::string) -> asio::awaitable<ActionReply> {
    while (!go_on) co_await clock.sleep_until(clock.now() + std::chrono::milliseconds(1));
    co_return ActionReply(200, "{}");
  };
  start();
  Client client = connect();
  client.send(post(large_action()));
  ASSERT_TRUE(eventually([&] { return cluster.begun == 1; }));
  EXPECT_GE(body_bytes(), sent_bytes);
  go_on = true;
  client.response();
  EXPECT_TRUE(eventually([&] { return body_bytes() == 0; }));
}

}  // namespace
}  // namespace dockherd::http_api
