#include "agent/controllers/control_loop.hpp"

#include <gmock/gmock.h>

#include "base/keyed_mutex.hpp"
#include "tests/unit/agent/watching_agent.hpp"

namespace dockherd::agent {
namespace {

using namespace std::chrono_literals;

class ControlLoopTest : public WatchingTest {
 protected:
  void start() {
    loop.start();
    time.touch(agent.context);
  }

  asio::awaitable<Result<void>> work(Duration takes) {
    begun.push_back(time.elapsed());
    co_await agent.clock.sleep_for(takes);
    co_return outcome;
  }

  /// A controller that always finds something to do.
  void add_eager(Duration takes) {
    loop.add("eager",
             [this, takes] {
               loop.begin("key", work(takes), 1s);
               return std::nullopt;
             })
        .woken_by(loop.key_freed);
  }

  asio::awaitable<void> work_under(KeyedMutex& mutex, std::string key) {
    const KeyedMutex::Lock lock = co_await mutex.lock(std::move(key));
    co_await work(1s);
  }

  WatchingAgent& agent = add_agent();
  ControlLoop loop{agent.herd};
  std::vector<Duration> begun;
  Result<void> outcome;
};

TEST_F(ControlLoopTest, a_controller_runs_once_for_many_events_and_not_at_all_without_any) {
  Signal<> event;
  int runs = 0;
  loop.add("counting",
           [&runs] {
             ++runs;
             return std::nullopt;
           })
      .woken_by(event);
  start();
  time.run_for(1h);
  EXPECT_EQ(runs, 1);
  for (int i = 0; i < 10; ++i) event.emit();
  time.touch(agent.context);
  time.run_for(1h);
  EXPECT_EQ(runs, 2);
}

TEST_F(ControlLoopTest, a_key_has_one_operation_at_a_time) {
  loop.add("impatient", [this] {
    loop.begin("key", work(10s));
    return 1s;
  });
  start();
  time.run_for(25s);
  EXPECT_EQ(begun.size(), 3u);
}

TEST_F(ControlLoopTest, failures_in_a_row_are_backed_off_up_to_a_limit) {
  outcome = Error(errc::busy, "no");
  add_eager(0s);
  start();
  time.run_for(13s);
  std::vector<std::int64_t> pauses;
  for (std::size_t i = 1; i < begun.size(); ++i) pauses.push_back((begun[i] - begun[i - 1]) / 1s);
  EXPECT_THAT(pauses, testing::ElementsAre(1, 2, 4, 4));
}

TEST_F(ControlLoopTest, a_peer_that_joins_ends_all_backoffs) {
  outcome = Error(errc::busy, "no");
  add_eager(0s);
  start();
  time.run_for(100ms);
  EXPECT_FALSE(loop.is_free("key"));
  agent.herd.events.peer_joined.emit(NodeId());
  EXPECT_TRUE(loop.is_free("key"));
}

TEST_F(ControlLoopTest, a_controller_that_throws_does_not_stop_the_others) {
  loop.add("broken", []() -> std::optional<Duration> { throw std::runtime_error("broken"); });
  add_eager(1s);
  start();
  time.run_for(2500ms);
  EXPECT_EQ(begun.size(), 3u);
}

TEST_F(ControlLoopTest, a_keyed_mutex_orders_the_holders_of_one_key_only) {
  KeyedMutex mutex(agent.herd.tasks.executor());
  for (const char* key : {"a", "a", "b", "a"})
    agent.herd.tasks.spawn("holder", work_under(mutex, key));
  start();
  time.run_for(5s);
  EXPECT_THAT(begun, testing::ElementsAre(0s, 0s, 1s, 2s));
}

}  // namespace
}  // namespace dockherd::agent
