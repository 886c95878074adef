#include "agent/state/freeze_gate.hpp"

#include <gtest/gtest.h>

#include "tests/fakes/virtual_clock.hpp"

namespace dockherd::agent {
namespace {

using namespace std::chrono_literals;

class FreezeGateTest : public testing::Test {
 protected:
  FreezeGateTest() { time.add(context); }
  void TearDown() override { time.remove(context); }

  void begin(asio::awaitable<void> work) {
    asio::co_spawn(context, std::move(work),
                   [](const std::exception_ptr& failure) { EXPECT_FALSE(failure); });
    time.touch(context);
    time.run_for(100ms);
  }
  asio::awaitable<void> exec_in(std::string container) {
    co_await gate.before_exec(container);
    execs.insert(container);
  }
  asio::awaitable<void> freeze(std::string container) {
    std::vector containers(1, container);
    hold = co_await gate.before_freeze(std::move(containers));
  }

  fakes::VirtualTime time;
  fakes::VirtualContext context;
  fakes::VirtualClock clock{time, context};
  FreezeGate gate{clock};
  FreezeGate::Hold hold;
  std::set<std::string> execs;
};

TEST_F(FreezeGateTest, an_exec_waits_for_the_thaw_of_its_container_only) {
  begin(freeze("db"));
  begin(exec_in("db"));
  begin(exec_in("web"));
  time.run_for(5s);
  EXPECT_EQ(execs, std::set<std::string>{"web"});
  hold.reset();
  time.run_for(100ms);
  EXPECT_TRUE(execs.contains("db"));
}

TEST_F(FreezeGateTest, a_freeze_waits_for_an_exec_that_is_starting_and_not_for_later_ones) {
  begin(exec_in("db"));
  begin(freeze("db"));
  execs.clear();
  begin(exec_in("db"));
  EXPECT_EQ(hold, nullptr);
  time.run_for(800ms);
  EXPECT_NE(hold, nullptr);
  EXPECT_TRUE(execs.empty());
  time.run_for(30s);
  EXPECT_TRUE(execs.contains("db")) << "a freeze that does not end must not hold it for ever";
}

}  // namespace
}  // namespace dockherd::agent
