// The arbiter of a name, when agents hear of things in another order.
#include "agent/claims/name_claims.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/agent/small_herd.hpp"

namespace dockherd::agent {
namespace {

using namespace std::chrono_literals;

TEST(NameClaims, wait_for_an_arbiter_that_has_not_heard_of_a_removal) {
  SmallHerd herd(3);
  // Each of the three agents is the arbiter of some of these names.
  for (int number = 0; number < 9; ++number) {
    const std::string name = "web" + std::to_string(number);
    const json create{{"action", "create-container"}, {"image", "busybox"}, {"name", name}};
    fakes::DaemonModel& daemon = herd.host(2).daemon();
    const auto made = daemon.create(name, "busybox", {});
    ASSERT_TRUE(made);
    herd.time().run_for(1s);
    EXPECT_EQ(herd.ask(1, create).body.dump().find("Conflict") != std::string::npos, true) << name;

    herd.network().cut(2, 3);
    daemon.remove(*made, {});
    herd.time().run_for(100ms);
    const auto answer = herd.send(1, create);
    herd.time().run_for(100ms);
    herd.network().heal(2, 3);
    herd.time().run_for(2s);
    EXPECT_EQ(answer->status, 200) << name << ": " << answer->body;
  }
}

}  // namespace
}  // namespace dockherd::agent
