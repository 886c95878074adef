// The arbiter of a name, when agents hear of things in another order.
#include "agent/claims/name_claims.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/asio/co_spawn.hpp>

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
    EXPECT_EQ(herd.ask(1, create).body.dump().contains("Conflict"), true) << name;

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

/// Host 1 claims several names, so that each of the three agents is the arbiter of some.
class ClaimsOfALostAgent : public testing::Test {
 protected:
  using Claim = decltype(&engine_api::HerdPort::claim_name);

  /// How many of the names the host gets. It keeps them.
  std::size_t claim_all(int host, Claim claim) {
    sim::SimProcess& process = herd_.host(host).process();
    const std::size_t before = tickets_.size();
    for (std::size_t number = 0; number < names; ++number) {
      asio::co_spawn(process.executor(),
                     (process.node().docker_herd().*claim)("name" + std::to_string(number)),
                     [this](const std::exception_ptr&, const auto& ticket) {
                       if (ticket) tickets_.push_back(*ticket);
                     });
    }
    herd_.time().run_for(1s);
    return tickets_.size() - before;
  }

  static constexpr std::size_t names = 30;
  SmallHerd herd_{3};
  engine_api::HerdPort::Tickets tickets_;
};

TEST_F(ClaimsOfALostAgent, stay_for_containers_that_another_host_may_be_creating) {
  ASSERT_EQ(claim_all(1, &engine_api::HerdPort::claim_name), names);
  herd_.power_off({1});
  herd_.time().run_for(30s);
  EXPECT_LT(claim_all(2, &engine_api::HerdPort::claim_name), names);
}

TEST_F(ClaimsOfALostAgent, end_for_networks_once_the_daemons_had_time_to_finish) {
  ASSERT_EQ(claim_all(1, &engine_api::HerdPort::claim_network), names);
  herd_.power_off({1});
  herd_.time().run_for(4s);
  const std::size_t free_at_once = claim_all(2, &engine_api::HerdPort::claim_network);
  EXPECT_GT(free_at_once, 0U);  // Their arbiter was the lost agent.
  EXPECT_LT(free_at_once, names);

  herd_.time().run_for(10s);
  EXPECT_EQ(claim_all(2, &engine_api::HerdPort::claim_network), names - free_at_once);
}

}  // namespace
}  // namespace dockherd::agent
