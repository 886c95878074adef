#include <gmock/gmock.h>

#include "base/version.hpp"
#include "cli/health/diagnosis.hpp"
#include "cli/health/top_screen.hpp"
#include "cli/health/usage.hpp"

using namespace dockherd;
using namespace dockherd::cli;
using testing::AllOf;
using testing::Contains;
using testing::Field;
using testing::HasSubstr;
using testing::Not;

namespace {

HostMetrics metrics_at(double seen, double cpu, double received) {
  const std::string labels = "{id=\"/docker/a1\",name=\"we\\\"b\"";
  const auto line = [](const std::string& name, double value) {
    return name + " " + std::to_string(value) + "\n";
  };
  const std::string text =
      "# HELP dockherd_host_cpus CPUs.\n" + line("dockherd_host_cpus", 2) +
      line("dockherd_host_memory_bytes", 4096) +
      line("container_cpu_usage_seconds_total" + labels + "}", cpu) +
      line("container_memory_working_set_bytes" + labels + "}", 2048) +
      line("container_last_seen" + labels + "}", seen) +
      line("container_network_receive_bytes_total" + labels + ",interface=\"eth0\"}", received) +
      line("container_network_receive_bytes_total" + labels + ",interface=\"eth1\"}", received);
  return {{"h1", MetricsAnswer{text, seen}}, {"h2", Error(errc::not_sent, "it is away")}};
}

TEST(UsageMeter, says_what_was_used_between_two_looks) {
  UsageMeter meter;
  EXPECT_EQ(meter.take(metrics_at(100, 50, 1000)).containers.at(0).cpu_percent, 0);
  const HerdUsage usage = meter.take(metrics_at(102, 51, 3000));
  const ContainerUsage& web = usage.containers.at(0);
  EXPECT_EQ(web.name, "we\"b");
  EXPECT_EQ(web.id, "a1");
  EXPECT_DOUBLE_EQ(web.cpu_percent, 50);
  EXPECT_DOUBLE_EQ(web.received, 2000);
  EXPECT_DOUBLE_EQ(usage.hosts.at(0).cpu_percent, 25);  // It has two.
  EXPECT_EQ(usage.hosts.at(1).error, "it is away");
  // The agent has not looked again; then the container is a new one.
  EXPECT_DOUBLE_EQ(meter.take(metrics_at(102, 51, 3000)).containers.at(0).cpu_percent, 50);
  EXPECT_DOUBLE_EQ(meter.take(metrics_at(104, 0, 0)).containers.at(0).cpu_percent, 0);
}

TEST(Top, fits_on_the_screen) {
  HerdUsage usage;
  for (int i = 0; i < 50; ++i) {
    ContainerUsage container;
    container.name = "web-" + std::to_string(100 + i);
    container.host = i % 2 == 0 ? "h1" : "h2";
    container.cpu_percent = i;
    usage.containers.push_back(container);
  }
  usage.hosts.resize(2);
  sort_usage(usage.containers, UsageOrder::cpu);
  const std::string screen = top_screen(usage, UsageOrder::cpu, 1000, {12, 30}, false);
  EXPECT_EQ(std::count(screen.begin(), screen.end(), '\n'), 11);
  EXPECT_THAT(screen, AllOf(HasSubstr("web-149"), HasSubstr("CPU %*"), Not(HasSubstr("web-140"))));
  for (std::size_t at = 0; at < screen.size(); at = screen.find('\n', at) + 1) {
    EXPECT_LE(screen.find('\n', at) - at, 30u);
  }
  sort_usage(usage.containers, UsageOrder::host);
  EXPECT_EQ(usage.containers.at(0).name, "web-100");
  EXPECT_EQ(usage.containers.at(25).host, "h2");
}

json node_row_of(const std::string& host, const std::string& state) {
  return json{{"hostname", host},
              {"state", state},
              {"agent_version", version()},
              {"docker_version", "24.0.7"},
              {"round_trips", {{"h9", 0.31}}}};
}

auto finding(Verdict verdict, const std::string& check, const std::string& text) {
  return AllOf(Field(&Finding::verdict, verdict), Field(&Finding::check, check),
               Field(&Finding::text, HasSubstr(text)));
}

HostView view_of(double ahead = 0) {
  HostView view;
  view.clock_ahead_seconds = ahead;
  return view;
}

TEST(Diagnosis, names_a_host_that_refuses_the_user_and_another_version) {
  json nodes = json::array({node_row_of("h1", "in the pool"), node_row_of("h2", "in the pool")});
  EXPECT_THAT(check_this_client(nodes, {{"h1", view_of()}, {"h2", view_of(0.4)}}),
              testing::IsEmpty());
  nodes[1]["agent_version"] = "0.0.9";
  Error refused(errc::docker_refused, "the user ann is not in the users file of this host");
  refused.docker_status = 403;
  EXPECT_THAT(
      check_this_client(nodes, {{"h1", view_of()}, {"h2", refused}}),
      testing::ElementsAre(finding(Verdict::problem, "users", "h2 refuses you: the user ann"),
                           finding(Verdict::warning, "versions", "h2 has 0.0.9")));
}

TEST(Diagnosis, says_that_a_host_without_a_key_is_alone) {
  HostView view = view_of();
  view.key = "";
  json node = node_row_of("h1", "in the pool");
  EXPECT_THAT(check_this_client(json::array({node}), {{"h1", view}}),
              Contains(finding(Verdict::warning, "key", "h1 has none")));
  node["warning"] = "insecure";
  EXPECT_THAT(check_this_client(json::array({node}), {{"h1", view}}),
              Not(Contains(finding(Verdict::warning, "key", ""))));
}

TEST(Diagnosis, reads_what_an_agent_says_of_its_files) {
  const HostView view = read_host_view(
      {"dockherd_trust_info{key=\"1a2b3c4d\",users=\"\"} 1\ndockherd_time_seconds 5\n", 5});
  EXPECT_EQ(view.key, "1a2b3c4d");
  EXPECT_EQ(view.users, "");
  EXPECT_EQ(read_host_view({"dockherd_time_seconds 5\n", 5}).key, std::nullopt);
}

TEST(Diagnosis, takes_our_clock_for_wrong_when_all_hosts_agree) {
  const HostViews views{{"h1", view_of(5.2)}, {"h2", view_of(5)}};
  EXPECT_THAT(check_this_client(json::array(), views),
              Contains(finding(Verdict::warning, "clocks", "this machine's is 5.1 s behind")));
}

}  // namespace
