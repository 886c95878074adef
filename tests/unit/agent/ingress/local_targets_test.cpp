#include "agent/ingress/local_targets.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace dockherd::agent {
namespace {

TEST(LocalTargets, each_task_gets_the_same_share_of_a_port) {
  const IngressPort port{25, false};
  const std::vector<IngressTarget> all{
      {"a", "10.0.0.2", 25, ""}, {"b", "10.0.0.3", 25, ""}, {"c", "10.0.1.2", 25, ""}};
  IngressPlan plan;
  plan.ports[port] = all;
  plan.local_targets = {{port, all[0]}, {port, {"starting", "10.0.0.4", 25, ""}}, {port, all[1]}};
  plan.gateways = {"10.0.0.1"};
  const net::NetRequest request = local_ports_request(plan);
  const std::string text = net::encode_request(request);
  EXPECT_EQ(text, "local tcp:25:10.0.0.2:25/3 tcp:25:10.0.0.4:25/0 tcp:25:10.0.0.3:25/2 10.0.0.1");
  EXPECT_TRUE(net::decode_request(text).value() == request);
  EXPECT_TRUE(remote_targets(plan).at(port) == std::vector{all[2]});
  plan.private_ports.insert(port);
  EXPECT_EQ(local_ports_request(plan).ports[0].one_in, 0u);
}

}  // namespace
}  // namespace dockherd::agent
