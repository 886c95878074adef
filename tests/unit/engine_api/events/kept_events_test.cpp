// What agents keep of their daemons' events, as one stream that a reader goes on with anywhere.
#include <gmock/gmock.h>

#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "base/event_time.hpp"
#include "engine_api/events/event_listener.hpp"
#include "engine_api/events/event_text.hpp"
#include "tests/unit/engine_api/herd_on_loopback.hpp"

namespace dockherd::engine_api {
namespace {

using testing::ElementsAre;
using testing::EndsWith;
using testing::StartsWith;

constexpr std::int64_t second = nanos_per_second;

std::string event_at(std::int64_t time_nano, const std::string& action = "start") {
  return R"({"Type":"container","Action":")" + action +
         R"(","Actor":{"ID":"c","Attributes":{"name":"web"}},"timeNano":)" +
         std::to_string(time_nano) + "}";
}

/// That another agent has told all that is past.
std::string mark_at(std::int64_t time_nano) {
  return R"({"Type":"herd","Action":"mark","timeNano":)" + std::to_string(time_nano) + "}";
}

/// h1 is the host that is asked, the others are agents.
class KeptEvents : public HerdOnLoopback {
 protected:
  std::unique_ptr<EventListener> listen(const std::string& from = "", std::size_t past = 200) {
    Query query;
    if (from.empty()) query.emplace_back("past", std::to_string(past));
    EventOrder order(EventQuery(std::move(query)), trust::Principal());
    order.hold = event_hold;
    order.kept = true;
    order.past = past;
    if (!from.empty()) order.from = EventCursor::read(from);
    return std::make_unique<EventListener>(service->event_streams(), std::move(order));
  }

  /// So many events, or fewer when no more come: their actions and times, "start 7".
  asio::awaitable<std::vector<std::string>> told(EventListener& listener, std::size_t count) {
    const TimePoint end = clock.now() + std::chrono::seconds(30);
    std::vector<std::string> events;
    while (events.size() < count && clock.now() < end) {
      for (const HerdEvent& event : listener.take()) {
        const json object = parsed(event.line);
        // This host has just been started: what happened to the herd before it cannot say.
        if (object["Action"] == "gap" && !object.contains("node")) continue;
        events.push_back(object["Action"].get<std::string>() + " " +
                         std::to_string(object["timeNano"].get<std::int64_t>()));
        ids.push_back(event.id);
      }
      if (events.size() < count) co_await listener.wait(std::min(end, listener.next_due()));
    }
    co_return events;
  }

  /// The host has heard what its daemon remembers.
  asio::awaitable<void> keeping() {
    service->start();
    // First for what is past, then for what comes.
    const bool asked =
        co_await eventually([this] { return host("h1").count_of("GET /events") > 1; });
    EXPECT_TRUE(asked);
  }

  std::vector<std::string> ids;
};

TEST_F(KeptEvents, begin_with_the_latest_of_all_hosts_in_order) {
  with_hosts({"h1", "h2", "h3"}, [this]() -> asio::awaitable<void> {
    host("h1").history = {event_at(10), event_at(40)};
    host("h2").history = {event_at(20), event_at(50), mark_at(60)};
    host("h3").history = {event_at(30), mark_at(61)};
    co_await keeping();
    const auto listener = listen("", 4);
    const auto past = co_await told(*listener, 4);
    EXPECT_THAT(past, ElementsAre("start 20", "start 30", "start 40", "start 50"));
    EXPECT_TRUE(host("h2").has_seen("GET /events?past=4"));
    host("h3").tell(event_at(70, "stop"));
    const auto live = co_await told(*listener, 1);
    EXPECT_THAT(live, ElementsAre("stop 70"));
    EXPECT_THAT(ids.back(), StartsWith("70-"));
    EXPECT_EQ(ids.back().size(), 11);  // No host is behind.
  });
}

TEST_F(KeptEvents, go_on_after_the_last_that_another_node_told) {
  with_hosts({"h1", "h2", "h3"}, [this]() -> asio::awaitable<void> {
    host("h1").history = {event_at(5 * second), event_at(7 * second), event_at(9 * second)};
    for (const char* name : {"h2", "h3"}) host(name).history = {mark_at(10 * second)};
    co_await keeping();
    const auto listener = listen("7000000000-9f2c01ab~h3.2000000000");
    const auto rest = co_await told(*listener, 1);
    EXPECT_THAT(rest, ElementsAre("start 9000000000"));
    EXPECT_TRUE(host("h2").has_seen("GET /events?since=7.000000001"));
    EXPECT_TRUE(host("h3").has_seen("GET /events?since=2.000000001"));
  });
}

TEST_F(KeptEvents, of_a_host_that_is_away_go_on_where_it_was_heard_last_at_any_node) {
  with_hosts({"h1", "h2"}, [this]() -> asio::awaitable<void> {
    host("h1").history = {event_at(second)};
    host("h2").history = {event_at(5 * second), mark_at(6 * second)};
    co_await keeping();
    auto listener = listen("1000000000-9f2c01ab");
    const auto first = co_await told(*listener, 1);
    EXPECT_THAT(first, ElementsAre("start 5000000000"));
    const NodeView h2 = herd.node("h2").view;
    herd.erase_node("h2");
    herd.node_listener("lost", h2);
    const auto lost = co_await told(*listener, 1);
    EXPECT_THAT(lost, ElementsAre(StartsWith("lost ")));
    const bool closed = co_await eventually([this] { return host("h2").streams() == 0; });
    EXPECT_TRUE(closed);
    host("h1").tell(event_at(service->context().wall_nano() + second));
    const auto next = co_await told(*listener, 1);
    EXPECT_EQ(next.size(), 1);
    EXPECT_THAT(ids.back(), EndsWith("~h2.5000000000"));

    // Whoever goes on from there is told of the host when it is back.
    listener = nullptr;
    listener = listen(ids.back());
    join("h2");
    const bool asked = co_await eventually(
        [this] { return host("h2").has_seen("GET /events?since=5.000000001"); });
    EXPECT_TRUE(asked);
  });
}

TEST_F(KeptEvents, have_ids_that_claim_no_more_of_a_host_than_was_told) {
  with_hosts({"h1", "h2"}, [this]() -> asio::awaitable<void> {
    // All of them come at once, and h2 has not said yet that they are all.
    host("h1").history = {event_at(second), event_at(4 * second)};
    host("h2").history = {event_at(2 * second), event_at(5 * second), event_at(6 * second)};
    co_await keeping();
    const auto listener = listen("1000000000-9f2c01ab");
    const auto all = co_await told(*listener, 4);
    EXPECT_THAT(all, ElementsAre("start 2000000000", "start 4000000000", "start 5000000000",
                                 "start 6000000000"));
    const auto of_h2 = [](const std::string& id) { return EventCursor::read(id)->told_of("h2"); };
    EXPECT_EQ(of_h2(ids[0]), 2 * second);
    EXPECT_EQ(of_h2(ids[1]), 2 * second);
    EXPECT_EQ(of_h2(ids[2]), 5 * second);
    EXPECT_EQ(of_h2(ids[3]), 6 * second);
  });
}

TEST_F(KeptEvents, of_a_host_that_was_away_go_on_also_when_the_node_asked_does_not_know_it) {
  with_hosts({"h1", "h2"}, [this]() -> asio::awaitable<void> {
    co_await keeping();
    herd.erase_node("h2");
    const auto listener = listen("9000000000-9f2c01ab~h2.5000000000");
    // It has been up for longer than it takes to find the herd.
    co_await clock.sleep_until(clock.now() + std::chrono::milliseconds(3200));
    join("h2");
    const bool asked = co_await eventually(
        [this] { return host("h2").has_seen("GET /events?since=5.000000001"); });
    EXPECT_TRUE(asked);
  });
}

TEST_F(KeptEvents, of_the_herd_have_one_id_for_all_who_ask_this_node) {
  with_hosts({"h1"}, [this]() -> asio::awaitable<void> {
    co_await keeping();
    herd.node_listener("leave", fake_node("h9", "127.0.0.1:1").view);
    const auto first = listen();
    const auto second_one = listen();
    const auto told_first = co_await told(*first, 1);
    const auto told_second = co_await told(*second_one, 1);
    EXPECT_THAT(told_first, ElementsAre(StartsWith("leave ")));
    EXPECT_EQ(told_first, told_second);
    EXPECT_EQ(ids[0], ids[1]);
  });
}

TEST_F(KeptEvents, say_so_when_the_daemon_has_forgotten_what_happened) {
  with_hosts({"h1"}, [this]() -> asio::awaitable<void> {
    host("h1").history = {event_at(5), event_at(6)};
    co_await keeping();
    const auto listener = listen();
    const auto past = co_await told(*listener, 2);
    EXPECT_THAT(past, ElementsAre("start 5", "start 6"));
    host("h1").history = {event_at(6), event_at(7)};  // It goes on, and nothing is missing.
    host("h1").break_streams();
    const auto next = co_await told(*listener, 1);
    EXPECT_THAT(next, ElementsAre("start 7"));
    host("h1").history = {event_at(9)};  // It was restarted.
    host("h1").break_streams();
    const auto last = co_await told(*listener, 2);
    EXPECT_THAT(last, ElementsAre("gap 9", "start 9"));
  });
}

TEST_F(KeptEvents, are_told_to_other_agents_with_a_mark_where_the_past_ends) {
  with_hosts({"h1"}, [this]() -> asio::awaitable<void> {
    host("h1").history = {event_at(5), event_at(6)};
    co_await keeping();
    auto client = events_client();
    const int status = co_await client->open_kept("id-of-h1", "since=0.000000006");
    EXPECT_EQ(status, 200);
    const std::string past = co_await client->line();
    EXPECT_EQ(past, event_at(6));
    const std::string mark = co_await client->line();
    EXPECT_TRUE(is_mark(mark)) << mark;
    host("h1").tell(event_at(8));
    const std::string live = co_await client->line();
    EXPECT_EQ(live, event_at(8));
  });
}

TEST_F(KeptEvents, are_read_for_many_at_once_without_holding_anybody_up) {
  constexpr std::size_t events = 500;
  constexpr std::size_t readers = 40;
  with_hosts({"h1"}, [this]() -> asio::awaitable<void> {
    for (std::size_t i = 1; i <= events; ++i) {
      host("h1").history.push_back(event_at(static_cast<std::int64_t>(i)));
    }
    co_await keeping();
    std::vector<std::unique_ptr<EventListener>> listeners;
    std::size_t held = 0;
    std::size_t most_in_a_turn = 0;
    while (held < readers * events) {
      if (listeners.size() < readers) listeners.push_back(listen("0-9f2c01ab"));
      std::size_t now = 0;
      for (const auto& listener : listeners) now += listener->held();
      most_in_a_turn = std::max(most_in_a_turn, now - held);
      held = now;
      co_await asio::post(context, asio::use_awaitable);
    }
    EXPECT_LE(most_in_a_turn, 2 * 64);
    // So are they told.
    std::size_t told_events = 0;
    while (told_events < events) {
      const std::size_t some = listeners.front()->take().size();
      EXPECT_LE(some, 64);
      told_events += some;
      co_await listeners.front()->wait(listeners.front()->next_due());
    }
  });
}

}  // namespace
}  // namespace dockherd::engine_api
