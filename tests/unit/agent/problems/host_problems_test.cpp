#include "agent/problems/host_problems.hpp"

#include <gmock/gmock.h>

#include "agent/problems/network_problems.hpp"
#include "tests/unit/agent/problems/found_problems.hpp"

namespace dockherd::agent {
namespace {

using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

class HostProblems : public testing::Test {
 protected:
  HostProblems() {
    for (const char* name : {"h1", "h2"}) {
      HostHealth& host = hosts[name];
      host.hostname = name;
      host.agent_version = "1.0";
      host.key_id = host.users_id = "1a2b";
      host.sees = {"h1", "h2"};
      host.is_detailed = host.is_settled = host.links_networks = host.serves_ports = true;
    }
  }

  Survey survey() const {
    Survey found;
    found.observer = "h1";
    check_hosts(hosts, absent, found);
    check_round_trips(hosts, found);
    check_networks(hosts, found);
    check_firewalls(hosts, found);
    check_exposure(hosts, found);
    return found;
  }
  std::vector<std::string> lines() const { return lines_of(survey()); }

  void drop_at_h2(const std::string& kind) {
    second().firewall = {
        {"program", "ufw"}, {"drops", {kind}}, {"network_port", 7411}, {"entry_port", 7480}};
  }
  void publish_database(const std::string& address, const json& labels = json::object()) {
    const json port{{"IP", address}, {"PublicPort", 15432}, {"PrivatePort", 5432}, {"Type", "tcp"}};
    hosts["h1"].databases.assign(1, {{"Id", std::string(64, 'a')},
                                     {"Names", {"/db"}},
                                     {"State", "running"},
                                     {"Labels", labels},
                                     {"Ports", json::array({port})}});
  }
  HostHealth& second() { return hosts["h2"]; }

  HealthByHost hosts;
  AbsentHosts absent;
};

TEST_F(HostProblems, a_check_passes_only_while_its_area_has_no_problem) {
  const auto passes_hosts = testing::Contains(testing::Field(&model::PassedCheck::area, "hosts"));
  EXPECT_THAT(lines(), IsEmpty());
  EXPECT_THAT(survey().list().passed, passes_hosts);
  absent["h3"] = {AbsentHost::Reason::stopped, "", false};
  EXPECT_THAT(lines(), ElementsAre(StartsWith("warning host-missing h3: h3 was shut down")));
  EXPECT_THAT(survey().list().passed, testing::Not(passes_hosts));
}

TEST_F(HostProblems, each_has_a_cause_and_a_remedy) {
  second().state = "daemon down";
  second().error = "connection refused";
  second().sees = {"h2"};
  second().key_id = "5e6f";
  second().users_id = "";
  second().agent_version = "0.9";
  second().warning = "insecure";
  second().round_trips["h1"] = 80;
  second().ports_do_not_answer = "haproxy is not installed";
  EXPECT_THAT(lines(), ElementsAre(EndsWith("h2: daemon down (connection refused)"),
                                   EndsWith("h2: insecure"), EndsWith("1a2b (h1), 5e6f (h2)"),
                                   EndsWith("h1 and h2 are both up, but do not reach each other"),
                                   StartsWith("warning ports-not-served h2"),
                                   EndsWith("80.0 ms between h2 and h1"), HasSubstr("none (h2)"),
                                   HasSubstr("0.9 (h2)")));
  for (const Problem& problem : survey().list().problems)
    EXPECT_NE(problem.remedy, "") << problem.cause;
}

TEST_F(HostProblems, a_lost_host_explains_a_missing_quorum_and_is_no_broken_link) {
  absent["h3"] = {AbsentHost::Reason::lost, "silence"};
  for (auto& [name, host] : hosts) {
    host.store_findings.push_back({"cannot change some services", "", {"dockherd forget h3"}});
    host.networks_do_not_reach = {"h3"};
  }
  EXPECT_THAT(lines(),
              ElementsAre("error host-lost h3: h3: lost (silence)",
                          "error no-quorum herd: h1 cannot change some services <- host-lost h3"));
}

TEST_F(HostProblems, both_ends_of_a_broken_link_are_one_problem) {
  hosts["h1"].networks_do_not_reach = {"h2"};
  second().networks_do_not_reach = {"h1"};
  EXPECT_THAT(lines(), ElementsAre(EndsWith("containers on h1 do not reach those on h2")));
}

TEST_F(HostProblems, a_host_that_another_one_still_reaches_is_not_lost) {
  second().sees = {"h1", "h2", "h3"};
  absent["h3"] = {AbsentHost::Reason::lost, "silence"};
  EXPECT_THAT(lines(), ElementsAre(StartsWith("error link-broken h1 and h3")));
  EXPECT_EQ(survey().outage_of("h3"), "link-broken h1 and h3");
  absent["h3"].has_just_left = true;
  EXPECT_THAT(lines(), ElementsAre(StartsWith("error host-lost h3")));
}

TEST_F(HostProblems, the_old_report_of_a_host_behind_a_broken_link_does_not_hide_a_lost_host) {
  hosts["h1"].sees = {"h1"};
  hosts["h1"].networks_do_not_reach = {"h2"};
  second().sees = {"h1", "h2", "h3"};
  absent["h3"] = {AbsentHost::Reason::lost, "silence"};
  EXPECT_THAT(lines(), ElementsAre(StartsWith("error host-lost h3"),
                                   StartsWith("error link-broken h1 and h2"),
                                   EndsWith("<- link-broken h1 and h2")));
}

TEST_F(HostProblems, dockherd_net_is_missed_only_where_other_hosts_have_it) {
  second().links_networks = false;
  EXPECT_THAT(lines(), ElementsAre(HasSubstr("host-local on h2")));
  hosts["h1"].links_networks = false;
  EXPECT_THAT(lines(), IsEmpty());
  hosts["h1"].networks_error = second().networks_error = "Protocol error";
  EXPECT_THAT(lines(), ElementsAre(EndsWith("on h1 fails: Protocol error"),
                                   EndsWith("on h2 fails: Protocol error")));
}

TEST_F(HostProblems, what_a_firewall_drops_between_hosts_counts_only_when_hosts_miss_each_other) {
  drop_at_h2("tunnel");
  EXPECT_THAT(lines(), IsEmpty());
  hosts["h1"].networks_do_not_reach = {"h2"};
  EXPECT_THAT(lines().front(), StartsWith("error firewall h2"));
  EXPECT_THAT(survey().problems().at("firewall h2").commands, ElementsAre("ufw allow 7411/udp"));
  hosts.erase("h1");
  Survey alone;
  check_firewalls(hosts, alone);
  EXPECT_THAT(lines_of(alone), ElementsAre(StartsWith("hint firewall h2")));
}

TEST_F(HostProblems,
       ufw_needs_ipv6_where_the_tunnel_has_that_inside_and_closed_ports_may_be_meant) {
  drop_at_h2("inside");
  EXPECT_EQ(survey().problems().at("firewall h2").remedy,
            "Let it in there, with IPV6=yes in /etc/default/ufw:");
  second().tunnel = true;
  EXPECT_EQ(survey().problems().at("firewall h2").remedy, "Let it in there:");
  drop_at_h2("ports");
  EXPECT_THAT(lines(), ElementsAre(StartsWith("hint firewall h2")));
}

TEST_F(HostProblems, a_database_on_a_private_host_is_public_by_another_host) {
  hosts["h1"].address = "192.168.1.5:8080";
  second().address = "203.0.113.1:8080";
  publish_database("0.0.0.0");
  EXPECT_THAT(
      lines(),
      ElementsAre(EndsWith(
          "db on h1 has the port of PostgreSQL on a public address: 15432/tcp at 203.0.113.1")));
  publish_database("127.0.0.1");
  EXPECT_THAT(lines(), IsEmpty());
  publish_database("0.0.0.0", {{"dockherd.expose", "private"}});
  EXPECT_THAT(lines(), IsEmpty());
  hosts["h1"].address = "198.51.100.7:8080";
  EXPECT_THAT(lines(), ElementsAre(EndsWith("at 198.51.100.7")));
}

TEST(ClockProblems, a_slow_answer_is_not_taken_for_a_wrong_clock) {
  Survey survey;
  check_clocks({{"h1", {0, 1}}, {"h2", {-4'000, 3'000}}}, survey);
  EXPECT_THAT(lines_of(survey), IsEmpty());
  check_clocks({{"h1", {0, 0}}, {"h2", {3'000, 3'020}}}, survey);
  EXPECT_THAT(lines_of(survey), ElementsAre(EndsWith("h2 is 3.0 s ahead of the clock of h1")));
}

TEST(DiskProblems, depend_on_both_the_share_and_the_amount_that_is_free) {
  const auto verdict = [](std::int64_t size, std::int64_t free, bool was_low = false,
                          std::int64_t inodes = 900) {
    const auto problem =
        check_disk("h1", "/data", {size << 30, free << 30, 1'000, inodes}, was_low);
    return problem ? json(problem->severity).get<std::string>() : "none";
  };
  EXPECT_EQ(verdict(100, 12), "none");
  EXPECT_EQ(verdict(100, 12, true), "warning");
  EXPECT_EQ(verdict(100, 9), "warning");
  EXPECT_EQ(verdict(100, 1), "error");
  EXPECT_EQ(verdict(4'000, 100), "none");
  EXPECT_EQ(verdict(100, 90, false, 10), "error");
  EXPECT_FALSE(check_disk("h1", "/btrfs", {100, 90, 0, 0}, false));
}

}  // namespace
}  // namespace dockherd::agent
