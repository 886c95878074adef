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

HostView view_of(std::set<std::string> sees, double ahead = 0) {
  HostView view;
  view.sees = std::move(sees);
  view.clock_ahead_seconds = ahead;
  return view;
}

TEST(Diagnosis, finds_nothing_wrong_with_a_herd_that_is_well) {
  const json answer{
      {"nodes", {node_row_of("h1", "in the pool"), node_row_of("h2", "in the pool")}}};
  const Findings findings =
      check_herd(answer, {{"h1", view_of({"h1", "h2"})}, {"h2", view_of({"h1", "h2"}, 0.4)}}, "h1");
  EXPECT_EQ(findings.size(), 7u);
  for (const Finding& each : findings) {
    EXPECT_EQ(each.verdict, Verdict::ok) << each.text;
    EXPECT_EQ(each.advice, "");
  }
  EXPECT_THAT(findings, Contains(finding(Verdict::ok, "round trips", "at most 0.4 ms")));
}

TEST(Diagnosis, says_what_is_wrong_and_what_to_do) {
  json old_one = node_row_of("h2", "in the pool");
  old_one["agent_version"] = "0.0.9";
  old_one["warning"] = "insecure: listens beyond loopback";
  old_one["round_trips"]["h3"] = 80;
  json down = node_row_of("h3", "daemon down");
  down["error"] = "connection refused";
  const json shared{{"name", "web"},
                    {"containers", {{{"dockerInstance", "h1"}}, {{"dockerInstance", "h2"}}}}};
  const json answer{
      {"nodes", {node_row_of("h1", "in the pool"), old_one, down, node_row_of("h4", "lost")}},
      {"name_collisions", {shared}}};
  const Findings findings = check_herd(answer,
                                       {{"h1", view_of({"h1", "h2", "h3"})},
                                        {"h2", view_of({"h1", "h2"}, 3)},
                                        {"h3", Error(errc::timeout, "no answer in time")}},
                                       "h1");
  for (const auto& expected :
       {finding(Verdict::problem, "hosts", "h3: daemon down (connection refused)"),
        finding(Verdict::problem, "hosts", "h4: lost"),
        finding(Verdict::problem, "one herd", "h2 does not see h3"),
        finding(Verdict::problem, "one herd", "h1 cannot call h3: no answer in time"),
        finding(Verdict::warning, "versions", "0.0.9 (h2)"),
        finding(Verdict::warning, "clocks", "that of h2 is 3 s ahead of that of h1"),
        finding(Verdict::warning, "round trips", "80 ms between h2 and h3"),
        finding(Verdict::remark, "names", "web (h1, h2)"),
        finding(Verdict::warning, "access", "h2: insecure")}) {
    EXPECT_THAT(findings, Contains(expected));
  }
  for (const Finding& each : findings) EXPECT_NE(each.advice, "") << each.text;
}

TEST(Diagnosis, names_hosts_that_do_not_answer_for_others) {
  const json answer = json::parse(
      R"({"nodes":[{"hostname":"h1"},
          {"hostname":"h2","ports_do_not_answer":"haproxy is not installed"}]})");
  const Findings found = check_herd(answer, {}, "h1");
  EXPECT_THAT(
      found,
      Contains(AllOf(Field(&Finding::check, "ports"),
                     Field(&Finding::text, HasSubstr("h2 does not answer")),
                     Field(&Finding::commands, Contains(std::string("apt-get install haproxy"))))));
}

TEST(Diagnosis, finds_hosts_whose_files_are_not_those_of_the_others) {
  const json answer{
      {"nodes", {node_row_of("h1", "in the pool"), node_row_of("h2", "in the pool")}}};
  HostView first = view_of({"h1", "h2"});
  first.key = "1a2b3c4d";
  first.users = "00000001";
  HostView second = first;
  const auto checked = [&] { return check_herd(answer, {{"h1", first}, {"h2", second}}, "h1"); };
  EXPECT_THAT(checked(), AllOf(Contains(finding(Verdict::ok, "key", "1a2b3c4d")),
                               Contains(finding(Verdict::ok, "users", "the same"))));
  second.key = "5e6f7a8b";
  second.users = "";
  EXPECT_THAT(checked(), AllOf(Contains(finding(Verdict::warning, "key", "5e6f7a8b (h2)")),
                               Contains(finding(Verdict::problem, "users", "none (h2)"))));
  Error refused(errc::docker_refused, "the user ann is not in the users file of this host");
  refused.docker_status = 403;
  const Findings findings = check_herd(answer, {{"h1", first}, {"h2", refused}}, "h1");
  EXPECT_THAT(findings,
              Contains(finding(Verdict::problem, "users", "h2 refuses you: the user ann")));
  EXPECT_THAT(findings, Contains(finding(Verdict::ok, "one herd", "")));
}

TEST(Diagnosis, says_that_a_host_without_a_key_is_alone) {
  HostView view = view_of({"h1"});
  view.key = "";
  json node = node_row_of("h1", "in the pool");
  EXPECT_THAT(check_herd({{"nodes", {node}}}, {{"h1", view}}, "h1"),
              Contains(finding(Verdict::warning, "key", "h1 has none")));
  node["warning"] = "insecure";
  EXPECT_THAT(check_herd({{"nodes", {node}}}, {{"h1", view}}, "h1"),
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
  const HostViews views{{"h1", view_of({"h1"}, 5.2)}, {"h2", view_of({"h2"}, 5)}};
  EXPECT_THAT(check_herd(json::object(), views, "h1"),
              Contains(finding(Verdict::warning, "clocks", "this machine's is 5.1 s behind")));
}

}  // namespace
