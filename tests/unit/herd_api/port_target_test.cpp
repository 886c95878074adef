#include "herd_api/port_target.hpp"

#include <gmock/gmock.h>

namespace dockherd::herd_api {
namespace {

Result<PortTarget> target_with(const char* networks, const char* mode = "", bool runs = true) {
  return port_target_in({{"State", {{"Running", runs}}},
                         {"HostConfig", {{"NetworkMode", mode}}},
                         {"NetworkSettings", {{"Networks", json::parse(networks)}}}});
}

TEST(PortTarget, is_each_address_of_a_running_container) {
  const char* const networks =
      R"({"a": {"IPAddress": "10.0.0.2"}, "b": {"IPAddress": ""}, "c": {"IPAddress": "10.1.0.2"}})";
  EXPECT_THAT(target_with(networks).value().addresses,
              testing::ElementsAre("10.0.0.2", "10.1.0.2"));
  EXPECT_FALSE(target_with(networks, "a", false));
}

TEST(PortTarget, is_the_host_only_in_the_hosts_network) {
  EXPECT_THAT(target_with(R"({"host": {}})").value().addresses, testing::ElementsAre("127.0.0.1"));
  EXPECT_FALSE(target_with(R"({"none": {"IPAddress": ""}})"));
  EXPECT_EQ(target_with("{}", "container:vpn").value().network_container, "vpn");
}

}  // namespace
}  // namespace dockherd::herd_api
