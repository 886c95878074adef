#include "http_api/request_meter.hpp"

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <numeric>

#include "tests/unit/http_api/loopback.hpp"

namespace dockherd::http_api {

using namespace std::chrono_literals;

namespace {

std::uint64_t sum(const auto& counts) {
  return std::accumulate(counts.begin(), counts.end(), std::uint64_t{0});
}

}  // namespace

TEST(RequestMeter, a_request_is_in_one_class_of_status_and_one_of_duration) {
  RequestMeter meter;
  meter.note(RequestKind::action, 204, 1ms);       // Just within the first.
  meter.note(RequestKind::action, 503, 2ms);       // The second.
  meter.note(RequestKind::action, 0, 61s);         // Above all.
  meter.note(RequestKind::action, 999, 100'000s);  // No status that there is, but none may be lost.
  const RequestMeter::OfKind& actions = meter.of(RequestKind::action);
  EXPECT_EQ(actions.by_class, (std::array<std::uint64_t, 6>{1, 0, 1, 0, 0, 2}));
  EXPECT_EQ(actions.by_duration, (std::array<std::uint64_t, 9>{1, 1, 0, 0, 0, 0, 0, 0, 2}));
  EXPECT_NEAR(actions.seconds, 100'061.003, 1e-6);
  EXPECT_EQ(sum(meter.of(RequestKind::docker).by_class), 0u);
}

class MeteredRequests : public Loopback {
 protected:
  RequestMeter::OfKind of(RequestKind kind) {
    RequestMeter::OfKind counts;
    run([&] { counts = requests.of(kind); });
    return counts;
  }
};

TEST_F(MeteredRequests, each_answer_is_counted_once_as_what_it_was) {
  docker.handler = [](Exchange& exchange) -> asio::awaitable<void> {
    if (exchange.target() == "/own") exchange.set_kind(RequestKind::own);
    co_await exchange.respond(404, {}, "");
  };
  start();
  Client client = connect();
  client.ask(post("{}"));
  client.ask("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
  client.ask(get);
  client.ask("GET /own HTTP/1.1\r\nHost: a\r\n\r\n");
  client.ask("GET /x HTTP/1.1\r\nHost: a\r\nX-Dockherd-Node: ab\r\n\r\n");
  client.ask("GET /x HTTP/7\r\n\r\n");
  EXPECT_EQ(of(RequestKind::action).by_class[2], 1u);
  EXPECT_EQ(of(RequestKind::own).by_class[2], 1u);
  EXPECT_EQ(of(RequestKind::own).by_class[4], 1u);
  EXPECT_EQ(of(RequestKind::docker).by_class[4], 1u);
  EXPECT_EQ(of(RequestKind::agent).by_class[4], 1u);
  EXPECT_EQ(of(RequestKind::unread).by_class[4], 1u);
  std::uint64_t all = 0;
  for (const auto kind : {RequestKind::action, RequestKind::docker, RequestKind::agent,
                          RequestKind::own, RequestKind::unread}) {
    all += sum(of(kind).by_duration);
  }
  EXPECT_EQ(all, 6u);
}

TEST_F(MeteredRequests, a_stream_counts_when_it_begins) {
  asio::steady_timer never(executor());
  docker.handler = [&never](Exchange& exchange) -> asio::awaitable<void> {
    co_await exchange.begin(200, {});
    never.expires_at(asio::steady_timer::time_point::max());
    co_await never.async_wait(asio::use_awaitable);
  };
  start();
  Client client = connect();
  client.send(get);
  client.some();
  EXPECT_EQ(of(RequestKind::docker).by_class[2], 1u);
  stop(Duration::zero());
}

}  // namespace dockherd::http_api
