#include "agent/network/internal_dns.hpp"

#include <gmock/gmock.h>

namespace dockherd::agent {
namespace {

class InternalDnsTest : public testing::Test {
 protected:
  InternalDnsTest() { closed.is_internal = true; }

  /// The body of a container whose first server is the agent.
  static json body_in(const OwnNetwork& network) {
    json body{{"HostConfig", {{"NetworkMode", network.name}}}};
    engine_api::use_name_servers(body, {network.gateway, {}, {network.name}});
    return body;
  }

  json adapted(json body, std::string_view docker_version) const {
    add_fallback_dns_server(body, {open, closed}, docker_version);
    return body;
  }

  json created_in(const OwnNetwork& network, std::string_view docker_version) const {
    return adapted(body_in(network), docker_version);
  }

  std::string warning_of(json container, const std::vector<std::string>& joined,
                         std::string_view docker_version) const {
    for (const std::string& name : joined)
      container["NetworkSettings"]["Networks"][name]["Gateway"] = "10.0.0.1";
    return internal_dns_warning(container, {open, closed}, docker_version);
  }

  OwnNetwork open{"1", "open", 1, "10.77.0.1", "10.77.0.0/24"};
  OwnNetwork closed{"2", "closed", 2, "10.79.128.1", "10.79.0.0/16"};
};

TEST_F(InternalDnsTest, a_daemon_that_forwards_nothing_gets_the_agent_as_an_ipv6_server) {
  for (const char* version : {"20.10.24+dfsg1", "23.0.11", "25.0.5", "25.0.13"}) {
    const json body = created_in(closed, version);
    EXPECT_EQ(body["HostConfig"]["Dns"], json::array({"10.79.128.1", "::ffff:a4f:8001"}))
        << version;
    EXPECT_EQ(warning_of(body, {"closed"}, version), "") << version;
    EXPECT_EQ(created_in(open, version)["HostConfig"]["Dns"].size(), 1u) << version;
  }
}

TEST_F(InternalDnsTest, that_server_comes_before_the_users_and_is_added_once) {
  json body = body_in(closed);
  body["HostConfig"]["Dns"].push_back("fd00::1");
  EXPECT_EQ(adapted(adapted(body, "25.0.5"), "25.0.5")["HostConfig"]["Dns"],
            json::array({"10.79.128.1", "::ffff:a4f:8001", "fd00::1"}));
}

TEST_F(InternalDnsTest, a_container_with_a_way_out_or_without_the_agent_is_unchanged) {
  json with_way_out = body_in(closed);
  for (const char* name : {"closed", "open"})
    with_way_out["NetworkingConfig"]["EndpointsConfig"][name] = json::object();
  EXPECT_EQ(adapted(with_way_out, "25.0.5"), with_way_out);
  const json by_hand{{"HostConfig", {{"NetworkMode", "closed"}, {"Dns", {"192.0.2.53"}}}}};
  EXPECT_EQ(adapted(by_hand, "25.0.5"), by_hand);
}

TEST_F(InternalDnsTest, a_host_local_network_beside_that_server_gets_a_warning) {
  const json body = created_in(closed, "25.0.5");
  EXPECT_THAT(warning_of(body, {"closed", "local"}, "25.0.5"),
              testing::HasSubstr("containers in its network local"));
  EXPECT_EQ(warning_of(body, {"closed", "open", "bridge"}, "25.0.5"), "");
}

TEST_F(InternalDnsTest, other_daemons_need_nothing) {
  for (const char* version : {"20.10.24", "23.0.10", "24.0.9", "25.0.4", "26.1.3", "26.1.5+dfsg1",
                              "29.0.0-rc.1", "dev", ""}) {
    const json body = created_in(closed, version);
    EXPECT_EQ(body["HostConfig"]["Dns"].size(), 1u) << version;
    EXPECT_EQ(warning_of(body, {"closed"}, version), "") << version;
  }
}

TEST_F(InternalDnsTest, a_container_without_that_server_gets_a_warning) {
  const json earlier = created_in(closed, "25.0.4");
  EXPECT_THAT(warning_of(earlier, {"closed"}, "25.0.5"),
              testing::HasSubstr("only in internal networks"));
  EXPECT_EQ(warning_of(earlier, {"closed", "open"}, "25.0.5"), "");
  EXPECT_EQ(warning_of(earlier, {"closed", "bridge"}, "25.0.5"), "");
}

TEST_F(InternalDnsTest, a_daemon_that_ignores_that_server_is_to_be_upgraded) {
  for (const char* version : {"26.0.0", "26.1.2"})
    EXPECT_THAT(warning_of(created_in(closed, "25.0.5"), {"closed"}, version),
                testing::HasSubstr("Upgrade Docker"));
}

}  // namespace
}  // namespace dockherd::agent
