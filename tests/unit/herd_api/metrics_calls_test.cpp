#include "herd_api/metrics_calls.hpp"

#include <gmock/gmock.h>

#include <thread>

#include "base/limits.hpp"
#include "tests/unit/herd_api/herd_api_on_loopback.hpp"

namespace dockherd::herd_api {

using namespace std::chrono_literals;
using ::testing::HasSubstr;
using ::testing::Not;

namespace {

/// Lets everybody in, as ann the operator.
class OnlyAnn final : public http_api::Authenticator {
 public:
  Result<http_api::Caller> authenticate(const http_api::Credentials&) override {
    return http_api::Caller({"ann", trust::Role::operator_}, "10.0.0.1", false);
  }
};

}  // namespace

class Metrics : public HerdApiOnLoopback {
 protected:
  /// Its id. Before start(), or by run().
  std::string run_container(std::string_view name, const std::string& owner = "") {
    json body{{"Image", "busybox"}, {"HostConfig", {{"Memory", 67108864}}}};
    if (!owner.empty()) body["Labels"] = {{"dockherd.owner", owner}, {"secret", "x"}};
    const auto now = clock.wall_now();
    const auto made =
        model.handle("POST", "/containers/create?name=" + std::string(name), dump_json(body), now);
    model.start(name, now - 10s);
    herd.list = model.handle("GET", "/containers/json", "", now).body;
    return parse_json(made.body)->at("Id").get<std::string>();
  }

  std::string scrape(std::string_view headers = "") { return get("/metrics", "GET", headers); }
};

TEST_F(Metrics, tell_of_this_node_and_of_its_containers) {
  const std::string id = run_container("web", "bob");
  figures.given.containers = {{"h1", 1}, {"h2", 40}};
  figures.given.created = 7;
  herd.all.push_back(engine_api::fake_node("h2", "127.0.0.1:2"));
  herd.all.back().daemon_up = false;
  start();
  const std::string answer = scrape();
  EXPECT_THAT(answer, HasSubstr("Content-Type: text/plain; version=0.0.4; charset=utf-8\r\n"));
  EXPECT_THAT(answer, HasSubstr("\ndockherd_build_info{version=\"0.0.1\"} 1\n"));
  EXPECT_THAT(answer, HasSubstr("\ndockherd_trust_info{key=\"\",users=\"\",users_file=\"\"} 1\n"));
  EXPECT_THAT(answer, HasSubstr("\ndockherd_nodes{state=\"in_pool\"} 1\n"));
  EXPECT_THAT(answer, HasSubstr("\ndockherd_nodes{state=\"daemon_down\"} 1\n"));
  EXPECT_THAT(answer, HasSubstr("\ndockherd_containers 1\n"));
  EXPECT_THAT(answer, HasSubstr("\ndockherd_herd_containers{node=\"h2\"} 40\n"));
  EXPECT_THAT(answer, HasSubstr("\ndockherd_creates_total{result=\"created\"} 7\n"));
  const std::string labels = "{id=\"/docker/" + id +
                             "\",name=\"web\",image=\"busybox\",container_label_dockherd_owner="
                             "\"bob\"} ";
  EXPECT_THAT(answer, HasSubstr("\ncontainer_memory_usage_bytes" + labels + "8388608\n"));
  EXPECT_THAT(answer, HasSubstr("\ncontainer_memory_working_set_bytes" + labels + "6291456\n"));
  EXPECT_THAT(answer, HasSubstr("\ncontainer_spec_memory_limit_bytes" + labels + "67108864\n"));
  EXPECT_THAT(answer, HasSubstr("\ncontainer_cpu_usage_seconds_total" + labels + "1."));
  EXPECT_THAT(answer, HasSubstr(",interface=\"eth0\"} 1182\n"));
  EXPECT_THAT(answer, HasSubstr("\ndockherd_container_statistics_missing 0\n"));
}

TEST_F(Metrics, a_histogram_counts_what_is_below_its_ends) {
  start();
  run([this] {
    requests.note(http_api::RequestKind::action, 200, 2ms);
    requests.note(http_api::RequestKind::action, 500, 3s);
  });
  const std::string answer = scrape();
  const std::string bucket = "\ndockherd_http_request_duration_seconds_bucket{kind=\"verb\",le=\"";
  EXPECT_THAT(answer, HasSubstr(bucket + "0.001\"} 0\n"));
  EXPECT_THAT(answer, HasSubstr(bucket + "2.5\"} 1\n"));
  EXPECT_THAT(answer, HasSubstr(bucket + "10\"} 2\n"));
  EXPECT_THAT(answer, HasSubstr(bucket + "+Inf\"} 2\n"));
  EXPECT_THAT(answer, HasSubstr("_count{kind=\"verb\"} 2\n"));
  EXPECT_THAT(answer, HasSubstr("requests_total{kind=\"verb\",status=\"5xx\"} 1\n"));
}

TEST_F(Metrics, an_operator_sees_his_own_containers) {
  run_container("hers", "ann");
  run_container("bobs", "bob");
  run_container("nobodys");
  OnlyAnn only_ann;
  authenticator = &only_ann;
  start();
  const std::string answer = scrape();
  EXPECT_THAT(answer, HasSubstr("name=\"hers\""));
  EXPECT_THAT(answer, Not(HasSubstr("name=\"bobs\"")));
  EXPECT_THAT(answer, Not(HasSubstr("name=\"nobodys\"")));
  stop();
}

TEST_F(Metrics, a_container_that_is_not_told_in_time_is_left_out_and_counted) {
  run_container("quick");
  const std::string slow = run_container("slow");
  const std::string gone = run_container("gone");
  daemon.intercept = [&](const docker_client::DockerRequest& request)
      -> std::optional<Result<docker_client::DockerResponse>> {
    if (request.target.contains(slow)) {
      return Error(errc::timeout, "the Docker daemon did not answer in time");
    }
    if (request.target.contains(gone)) {
      return docker_client::DockerResponse(404, "{}");
    }
    return std::nullopt;
  };
  start();
  const std::string answer = scrape();
  EXPECT_THAT(answer, HasSubstr("name=\"quick\""));
  EXPECT_THAT(answer, Not(HasSubstr("name=\"slow\"")));
  EXPECT_THAT(answer, HasSubstr("\ndockherd_container_statistics_missing 1\n"));
}

std::size_t containers_in(const std::string& answer) {
  std::size_t count = 0;
  const std::string sample = "\ncontainer_last_seen{";
  for (auto at = answer.find(sample); at != answer.npos; at = answer.find(sample, at + 1)) ++count;
  return count;
}

TEST_F(Metrics, a_daemon_that_is_too_slow_for_one_scrape_tells_of_all_in_some) {
  constexpr std::size_t containers = 3 * limits::docker_statistics_at_once;
  for (std::size_t i = 1; i < containers; ++i) {
    const std::string name = "c" + std::to_string(i);
    model.create(name, "busybox", clock.wall_now());
    model.start(name, clock.wall_now());
  }
  run_container("last");  // After which the list has all.
  std::size_t most_at_once = 0;
  daemon.intercept = [&](const docker_client::DockerRequest&)
      -> std::optional<Result<docker_client::DockerResponse>> {
    most_at_once = std::max(most_at_once, daemon.calls_in_flight());
    return std::nullopt;
  };
  daemon.settings().call = {150ms, 150ms};  // Longer than a scrape waits.
  start();
  const std::string_view hurried = "X-Prometheus-Scrape-Timeout-Seconds: 0.1\r\n";
  std::string answer = scrape(hurried);
  EXPECT_LT(containers_in(answer), containers);
  EXPECT_THAT(answer, Not(HasSubstr("\ndockherd_container_statistics_missing 0\n")));
  for (int i = 0; i < 600 && containers_in(answer) < containers; ++i) answer = scrape(hurried);
  EXPECT_EQ(containers_in(answer), containers);
  EXPECT_LE(most_at_once, limits::docker_statistics_at_once);
  // What is known stays, with its time, when the daemon says no more.
  run([this] { daemon.go_down(); });
  std::this_thread::sleep_for(1100ms);
  answer = scrape(hurried);
  EXPECT_EQ(containers_in(answer), containers);
  EXPECT_THAT(answer, Not(HasSubstr("\ndockherd_container_statistics_age_seconds 0\n")));
}

TEST_F(Metrics, of_another_node_are_asked_of_it) {
  herd.all.push_back(engine_api::fake_node("h2", "127.0.0.1:1"));
  start();
  EXPECT_THAT(get("/metrics?node=h1"), HasSubstr("\ndockherd_time_seconds "));
  // It is away, and nobody answers for it.
  const std::string answer = get("/metrics?node=h2");
  EXPECT_THAT(answer, HasSubstr("h2"));
  EXPECT_THAT(answer, Not(HasSubstr("dockherd_time_seconds")));
  EXPECT_THAT(get("/metrics?node=h3"), HasSubstr("no host \\\"h3\\\" in the herd"));
}

TEST_F(Metrics, many_that_scrape_at_once_cost_the_daemon_one_look) {
  run_container("web");
  start();
  std::uint64_t calls = 0;
  std::vector<http_api::Client> clients;
  for (int i = 0; i < 10; ++i) {
    clients.push_back(connect());
    clients.back().send("GET /metrics HTTP/1.1\r\nHost: a\r\n\r\n");
  }
  for (auto& client : clients) EXPECT_THAT(client.response(), HasSubstr("name=\"web\""));
  run([&] { calls = daemon.calls_ever(); });
  // One more look where the last came over a second after the first.
  EXPECT_GE(calls, 2u);
  EXPECT_LE(calls, 6u);
}

TEST(ScrapeTime, leaves_some_of_what_the_scraper_has) {
  EXPECT_EQ(scrape_time(""), 5s);
  EXPECT_EQ(scrape_time("10"), 5s);
  EXPECT_EQ(scrape_time("2.5"), 2s);
  EXPECT_EQ(scrape_time("0.000001"), 100ms);
  for (const char* odd : {"0", "-3", "nan", "inf2", "x", "5s"}) EXPECT_EQ(scrape_time(odd), 5s);
}

}  // namespace dockherd::herd_api
