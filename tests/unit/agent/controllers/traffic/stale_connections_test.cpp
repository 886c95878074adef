#include "agent/controllers/traffic/stale_connections.hpp"

#include <gmock/gmock.h>

#include "tests/unit/agent/ingress/served.hpp"

namespace dockherd::agent {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

TEST(StaleConnections, a_shared_port_is_reset_with_its_last_container) {
  const ServingHost host{
      "h2", "248.0.0.2", {}, {{"a", publishing('a', "", 8080)}, {"b", publishing('b', "", 8080)}}};
  RemoteEnds ends = remote_ends_of({{"a", 1, {}, "10.1.0.2", ""}}, host, 7483);
  EXPECT_THAT(take_ends(ends, {"a"}),
              ElementsAre(net::RemoteEnd{asio::ip::make_address("10.1.0.2")}));
  EXPECT_THAT(take_ends(ends, {"b"}),
              ElementsAre(net::RemoteEnd{asio::ip::make_address("248.0.0.2"), 8080}));
  EXPECT_THAT(ends, IsEmpty());
}

TEST(StaleConnections, a_task_is_replaced_when_its_successor_runs) {
  Service service;
  ServiceTask& lost = service.tasks.emplace_back();
  lost.slot = 1;
  lost.host = "h2";
  TaskReport report;
  const auto replaced = [&] {
    return replaced_tasks(service, "h2", [&](const ServiceTask&) { return SeenTask{&report}; });
  };
  EXPECT_THAT(replaced(), IsEmpty());
  lost.desired = DesiredState::shutdown;
  service.tasks.emplace_back().slot = 1;
  EXPECT_THAT(replaced(), IsEmpty());
  report.state = "running";
  EXPECT_THAT(replaced(), ElementsAre(&lost));
}

}  // namespace
}  // namespace dockherd::agent
