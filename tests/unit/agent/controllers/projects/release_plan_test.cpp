#include "agent/controllers/projects/release_plan.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/controllers/projects/project_access.hpp"
#include "agent/controllers/projects/release_checks.hpp"
#include "agent/controllers/projects/release_order.hpp"
#include "agent/controllers/projects/release_verdict.hpp"
#include "compose/translation/pre_start.hpp"
#include "compose/translation/project_release.hpp"
#include "model/one_off.hpp"
#include "tests/unit/compose/written_project.hpp"

namespace dockherd::agent {
namespace {

using namespace std::chrono_literals;
using model::ReleaseState;
using model::ServiceState;
using testing::ElementsAre;
using testing::HasSubstr;

class ReleaseTest : public testing::Test {
 protected:
  ReleaseContents contents_of(const std::string& services) const {
    json file =
        compose::load_written(
            {{"compose.yaml",
              "volumes: {rows: {}, other: {name: blog_rows}}\nnetworks: {proxy: {external: true}}\n"
              "secrets: {key: {external: true}}\nservices: {" +
                  services + "}"}})
            .value()
            .model;
    EXPECT_TRUE(compose::expand_pre_start(file));
    const compose::ProjectFacts facts;
    std::vector<std::string> warnings;
    return contents_for_request(compose::release_of(compose::specs_of_project(file, facts).value(),
                                                    compose::names_of_project(file, facts), facts),
                                observed, 1, warnings);
  }

  void observe(const std::string& name, ServiceState state, bool was_changed = true) {
    Service service;
    service.spec = contents.find(name)->spec;
    service.revisions[""] = {};
    service.release.was_changed = was_changed;
    observed.services[name].record = std::make_shared<Service>(service);
    observed.services[name].status.name = name;
    observed.services[name].status.state = state;
  }

  ReleaseVerdict verdict_at(Duration now) {
    return judge_release({}, contents, observed.services, timer, now);
  }

  void add_release(ReleaseState state, std::int64_t restores = 0) {
    StoredRelease release;
    release.status.state = state;
    release.status.restores = restores;
    project.add(release);
  }

  ObservedProject observed;
  ReleaseContents contents = contents_of("db: {image: a}, web: {image: a, depends_on: [db]}");
  model::FailureTimer timer;
  Project project;
};

TEST_F(ReleaseTest, goes_back_when_a_changed_service_keeps_failing) {
  observe("shop_db", ServiceState::ready);
  observe("shop_web", ServiceState::failing);
  EXPECT_FALSE(verdict_at(0s).is_final);
  observe("shop_web", ServiceState::starting);
  EXPECT_FALSE(verdict_at(29s).is_final);
  observe("shop_web", ServiceState::failing);
  EXPECT_TRUE(verdict_at(30s).goes_back);
}

TEST_F(ReleaseTest, does_not_go_back_if_the_file_says_pause) {
  contents = contents_of("web: {image: a, deploy: {update_config: {failure_action: pause}}}");
  observe("shop_web", ServiceState::failed);
  EXPECT_EQ(verdict_at(0s).failures.size(), 1u);
  EXPECT_FALSE(verdict_at(0s).goes_back);
}

TEST_F(ReleaseTest, is_undone_by_an_unchanged_service_only_if_it_has_to_wait_for_that) {
  observe("shop_db", ServiceState::failed, false);
  observe("shop_web", ServiceState::ready);
  EXPECT_TRUE(verdict_at(0s).is_final && verdict_at(0s).failures.empty());
  observe("shop_web", ServiceState::waiting);
  EXPECT_TRUE(verdict_at(0s).goes_back);
}

TEST_F(ReleaseTest, going_back_removes_new_services_and_skips_migrations) {
  const ReleaseContents back = fallback_from(
      contents, contents_of("migrate: {image: a}, web: {image: a, depends_on: {migrate: "
                            "{condition: service_completed_successfully}}}"));
  EXPECT_THAT(back.removed, ElementsAre("shop_db"));
  EXPECT_THAT(back.skipped, ElementsAre("shop_migrate"));
}

TEST_F(ReleaseTest, names_likely_mistakes_and_refuses_conflicts) {
  observe("shop_db", ServiceState::ready);
  const ReleaseContents risky = contents_of(
      "app: {image: a, scale: 2, volumes: ['rows:/rows'], labels: {dockherd.http: a.org}}");
  ReleaseSurroundings surroundings{{{"a.org/", "blog_web"}}, "/blog/deploy", "/shop/deploy"};
  EXPECT_THAT(risks_of(risky, observed.services, surroundings),
              ElementsAre(HasSubstr("removes shop_db"), HasSubstr("volume shop_rows"),
                          HasSubstr("blog_web")));
  surroundings.directory = surroundings.previous_directory;
  EXPECT_THAT(risks_of(contents_of("app: {image: a}"), observed.services, surroundings),
              ElementsAre());
  EXPECT_TRUE(check_release("shop", contents));
  EXPECT_FALSE(check_release("blog", contents));
  contents.services.push_back(contents.services.front());
  EXPECT_FALSE(check_release("shop", contents));
}

TEST_F(ReleaseTest, services_share_clients_by_a_route_or_a_published_port) {
  contents = contents_of(
      "a: {image: a, ports: ['81:80']}, b: {image: a, ports: ['81:90'], labels: {dockherd.http: "
      "a.org}},"
      "c: {image: a, ports: ['80'], labels: {dockherd.http: a.org}}, d: {image: a, ports: ['80']}");
  const auto share = [this](const std::string& one, const std::string& other) {
    return share_clients(contents.find("shop_" + one)->spec, contents.find("shop_" + other)->spec);
  };
  EXPECT_TRUE(share("a", "b"));
  EXPECT_TRUE(share("b", "c"));
  EXPECT_FALSE(share("a", "c"));
  EXPECT_FALSE(share("c", "d"));
}

TEST_F(ReleaseTest, repeated_rollbacks_go_further_back) {
  for (int i = 0; i < 3; ++i) add_release(ReleaseState::succeeded);
  EXPECT_EQ(project.previous()->status.number, 2);
  add_release(ReleaseState::succeeded, 2);
  EXPECT_EQ(project.previous()->status.number, 1);
  add_release(ReleaseState::failed);
  EXPECT_EQ(project.previous()->status.number, 4);
}

TEST_F(ReleaseTest, history_is_bounded_and_failures_do_not_push_out_good_releases) {
  for (int i = 0; i < 100; ++i)
    add_release(i < 50 ? ReleaseState::succeeded : ReleaseState::rolled_back);
  EXPECT_EQ(project.releases.size(), 16u);
  EXPECT_EQ(project.releases.front().status.number, 41);
}

TEST_F(ReleaseTest, a_step_precedes_its_service_with_its_surroundings_but_without_its_clients) {
  const auto with_command = [this](const std::string& command) {
    return contents_of(
        "db: {image: a}, web: {image: a, command: " + command +
        ", scale: 3, ports: ['80:80'], volumes: ['rows:/rows'], "
        "secrets: [key], environment: {A: a}, labels: {dockherd.http: a.org}, depends_on: [db], "
        "pre_start: [{command: migrate}, {image: b, environment: {A: b}}]}");
  };
  contents = with_command("one");
  const model::ServiceSpec &first = contents.find("shop_web-pre-start")->spec,
                           &second = contents.find("shop_web-pre-start2")->spec;
  EXPECT_TRUE(first.depends_on("shop_db") && second.depends_on(first.name) &&
              contents.find("shop_web")->spec.depends_on(second.name));
  EXPECT_EQ(first.task.image + second.task.image, "ab");
  EXPECT_EQ(second.settings.replicas, 1u);
  EXPECT_EQ(second.volumes.at(0).source, "shop_rows");
  EXPECT_THAT(second.files, ElementsAre("secret/key"));
  EXPECT_THAT(dump_json(second.task.body),
              testing::AllOf(HasSubstr("A=b"), testing::Not(HasSubstr(R"("web")"))));
  EXPECT_TRUE(first.ports.empty() && routes_of_spec(first).empty());
  EXPECT_NE(with_command("two").find(second.name)->spec.body, second.body);
}

TEST_F(ReleaseTest, a_service_of_an_inactive_profile_keeps_its_steps) {
  contents = contents_of("db: {image: a}, web: {image: a, pre_start: [{command: migrate}]}");
  for (const model::ReleaseService& service : contents.services)
    observe(service.name(), ServiceState::ready);
  model::ReleaseRequest request;
  request.services = {*contents.find("shop_db")};
  request.keep = {"web"};
  std::vector<std::string> warnings;
  EXPECT_THAT(contents_for_request(request, observed, 1, warnings).removed, ElementsAre());
}

TEST_F(ReleaseTest, a_one_off_command_gets_no_clients_and_is_no_second_database) {
  contents = contents_of(
      "db: {image: a, ports: ['80:80', '127.0.0.1:81:81'], volumes: ['rows:/rows'], environment: "
      "{A: a}, "
      "labels: {dockherd.http: a.org, traefik.enable: 'true'}}");
  const model::ServiceSpec& db = contents.find("shop_db")->spec;
  model::OneOffRequest request;
  request.environment = {"A=b"};
  const std::string text = dump_json(model::one_off_spec(db, request, "x"));
  for (const char* kept : {"shop_rows", "shop_default", "A=b"}) EXPECT_THAT(text, HasSubstr(kept));
  for (const char* dropped : {"Port", "a.org", "traefik", "Aliases", "A=a"})
    EXPECT_THAT(text, testing::Not(HasSubstr(dropped)));
  for (const char* program : {"", "postgres", "psql"}) {
    if (*program != '\0') request.command = {program};
    EXPECT_EQ(model::check_no_second_copy(db, request, {"postgres"}).has_value(),
              program == std::string("psql"));
  }
  contents = contents_of("db: {image: a, volumes: ['/srv/rows:/rows']}");
  EXPECT_FALSE(model::check_no_second_copy(contents.services.front().spec, {}, {}));
}

TEST_F(ReleaseTest, a_token_for_the_project_changes_what_runs_and_gains_no_access) {
  const std::string db =
      "db: {image: a, volumes: ['rows:/rows', '/srv:/srv:ro'], ports: ['80:80'], labels: "
      "{dockherd.http: a.org}}";
  const ReleaseContents present = contents_of(db);
  const auto may_add = [&](const std::string& keys) {
    return check_gains_no_access("shop", contents_of(db + ", web: {image: b, " + keys + "}"),
                                 present)
        .has_value();
  };
  EXPECT_TRUE(
      may_add("command: x, environment: [A=b], volumes: ['rows:/other'], scale: 3, mem_limit: 1g, "
              "tmpfs: /tmp, "
              "labels: {version: '2'}, depends_on: [db], pre_start: [{command: y}]"));
  for (const char* keys : {"privileged: true",
                           "cap_add: [NET_ADMIN]",
                           "volumes: ['/srv:/srv']",
                           "volumes: ['other:/rows']",
                           "volumes: [{type: bind, source: /, target: /host}]",
                           "secrets: [key]",
                           "networks: [proxy]",
                           "network_mode: host",
                           "network_mode: 'container:blog'",
                           "pid: host",
                           "devices: [/dev/sda]",
                           "ports: ['22:22']",
                           "ports: ['127.0.0.1:22:22']",
                           "labels: {dockherd.http: b.org}",
                           "labels: {traefik.enable: 'true'}",
                           "container_name: blog",
                           "volumes_from: ['container:blog']",
                           "security_opt: ['seccomp=unconfined']",
                           "sysctls: {a: b}",
                           "logging: {driver: syslog}",
                           "post_start: [{command: x, privileged: true}]",
                           "pre_start: [{command: x, privileged: true}]"})
    EXPECT_FALSE(may_add(keys)) << keys;
  EXPECT_FALSE(check_gains_no_access("shop", present, {}));
}

}  // namespace
}  // namespace dockherd::agent
