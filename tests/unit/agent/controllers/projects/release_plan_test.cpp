#include "agent/controllers/projects/release_plan.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/controllers/projects/release_checks.hpp"
#include "agent/controllers/projects/release_verdict.hpp"
#include "compose/translation/project_release.hpp"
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
    const json file = compose::load_written(
                          {{"compose.yaml", "volumes: {rows: {}}\nservices: {" + services + "}"}})
                          .value()
                          .model;
    const compose::ProjectFacts facts;
    std::vector<std::string> warnings;
    return contents_for_request(compose::release_of(compose::specs_of_project(file, facts).value(),
                                                    compose::names_of_project(file, facts), facts),
                                observed, 1, warnings);
  }

  void observe(const std::string& name, ServiceState state, bool was_changed = true) {
    Service service;
    service.spec = contents.find(name)->spec;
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

}  // namespace
}  // namespace dockherd::agent
