// Containers selected by what they are: from the hosts' lists, and over a small herd.
#include "agent/actions/container_selection.hpp"

#include <gmock/gmock.h>

#include "agent/actions/action_outcome.hpp"
#include "base/glob.hpp"
#include "base/limits.hpp"
#include "tests/unit/agent/small_herd.hpp"

namespace dockherd::agent {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

const TimePoint at_noon = TimePoint() + 1h;

std::string entry(const std::string& id, const std::string& names) {
  return R"({"Id":")" + id + R"(","Names":)" + names + R"(,"Image":"busybox","State":"running"})";
}

std::vector<NodeAnswer> lists(const std::string& of_first, const std::string& of_second) {
  std::vector<NodeAnswer> answers;
  answers.emplace_back(NodeId({1}), "h1", bus::Reply(200, body_envelope("h1", of_first)));
  answers.emplace_back(NodeId({2}), "h2", bus::Reply(200, body_envelope("h2", of_second)));
  return answers;
}

std::vector<std::string> names_of(const FoundContainers& found) {
  std::vector<std::string> names;
  names.reserve(found.containers.size());
  for (const SelectedContainer& each : found.containers) names.push_back(each.name);
  return names;
}

TEST(Selection, a_star_stands_for_any_letters_and_a_question_mark_for_one) {
  const auto fits = [](std::string_view glob, std::string_view name) {
    return fits_glob(glob, name, Wildcards::star_and_question_mark);
  };
  EXPECT_TRUE(fits("web-*", "web-12") && fits("web-*", "web-") && fits("*-1?", "a-1-12"));
  EXPECT_TRUE(fits("web-?", "web-1") && fits("*", "") && fits("w**b", "web"));
  EXPECT_FALSE(fits("web-?", "web-") || fits("web-?", "web-12") || fits("web", "web-1"));
  EXPECT_FALSE(fits("web.1", "web-1") || fits("", "x") || fits("?*", ""));
}

TEST(Selection, docker_filters_what_it_can) {
  ContainerSelection selection;
  selection.hostname = "h1";
  EXPECT_EQ(filters_for(selection), "");
  selection.labels = {"app=web"};
  selection.template_name = "web";
  selection.state = "exited";
  selection.name = "web.1-*-x";
  EXPECT_EQ(json::parse(filters_for(selection)),
            json::parse(R"({"label":["app=web","dockherd.template=web"],"status":["exited"],
                            "name":["^web.1-"]})"));
}

TEST(Selection, a_container_has_its_own_name_and_counts_once) {
  const auto answers = lists("[" + entry("1a", R"(["/db/web-9","/web-1"])") + "]",
                             "[" + entry("1a", R"(["/web-1"])") + "," +
                                 entry("2b", R"(["/web-2"])") + "," + entry("3c", "[]") + "]");
  ContainerSelection selection;
  selection.state = "running";
  EXPECT_THAT(names_of(find_selected(selection, answers, {}, at_noon)),
              ElementsAre("web-1", "web-2", ""));
  selection.name = "web-?";
  const FoundContainers found = find_selected(selection, answers, {}, at_noon);
  EXPECT_THAT(names_of(found), ElementsAre("web-1", "web-2"));
  EXPECT_EQ(json::parse(selected_reply(found).body), json::parse(R"({"selected":[
      {"id":"1a","name":"web-1","dockerInstance":"h1","image":"busybox","state":"running"},
      {"id":"2b","name":"web-2","dockerInstance":"h2","image":"busybox","state":"running"}],
      "summary":{"asked":2},"missing":[]})"));
}

TEST(Selection, of_more_than_one_request_may_have_nothing_is_done) {
  FoundContainers found;
  found.containers.resize(limits::ids_per_request + 1);
  ContainerSelection selection;
  selection.labels = {"app"};
  const auto refusal = refusal_of(selection, std::nullopt, found);
  ASSERT_TRUE(refusal);
  EXPECT_EQ(refusal->status, 400);
  EXPECT_THAT(refusal->body, HasSubstr("10001 containers are selected by label app"));
}

class SelectingHerd : public testing::Test {
 protected:
  static json stop(json select) {
    return {{"action", "stop-container"}, {"select", std::move(select)}};
  }

  /// Names in the answer, each with its status.
  static std::map<std::string, int> done(const ActionAnswer& answer) {
    std::map<std::string, int> containers;
    for (const json& each : answer.body.value("containers", json::array())) {
      containers[each.value("name", "")] = each.value("statusCode", 0);
    }
    return containers;
  }

  bool runs(int number, const std::string& id) {
    return herd.host(number).daemon().containers().at(id).state == fakes::ContainerState::running;
  }

  void SetUp() override {
    const json web{{"Labels", {{"app", "web"}}}};
    web_1 = herd.run(1, "web-1", web);
    web_2 = herd.run(2, "web-2", web);
    db = herd.run(3, "db", {{"Labels", {{"app", "db"}}}});
    herd.time().run_for(200ms);
  }

  SmallHerd herd{3};
  std::string web_1, web_2, db;
};

TEST_F(SelectingHerd, is_asked_once_and_then_acts_on_what_was_found) {
  json action = stop({{"label", "app=web"}});
  action["dry_run"] = true;
  const ActionAnswer tried = herd.ask(3, action);
  EXPECT_EQ(tried.status, 200);
  EXPECT_EQ(tried.body["summary"]["asked"], 2) << tried.body;
  EXPECT_TRUE(runs(1, web_1));

  action["dry_run"] = false;
  action["expect"] = 3;
  const ActionAnswer other = herd.ask(3, action);
  EXPECT_EQ(other.status, 409);
  EXPECT_THAT(other.body["error"].get<std::string>(), HasSubstr("expected 3 containers, 2 are"));
  EXPECT_TRUE(runs(1, web_1));

  action["expect"] = 2;
  const ActionAnswer stopped = herd.ask(3, action);
  EXPECT_EQ(stopped.status, 200) << stopped.body;
  EXPECT_THAT(done(stopped),
              UnorderedElementsAre(testing::Pair("web-1", 204), testing::Pair("web-2", 204)));
  EXPECT_EQ(stopped.body["containers"][0]["id"], web_1);
  EXPECT_THAT(stopped.body["missing"], IsEmpty());
  EXPECT_FALSE(runs(2, web_2));
  EXPECT_TRUE(runs(3, db));
}

TEST_F(SelectingHerd, says_so_when_nothing_is_selected) {
  const ActionAnswer none = herd.ask(1, stop({{"name", "web-*"}, {"state", "paused"}}));
  EXPECT_EQ(none.status, 404);
  EXPECT_EQ(none.body["error"], "no container is selected by name web-*, state paused");
  const ActionAnswer nowhere = herd.ask(1, stop({{"hostname", "nohost"}}));
  EXPECT_EQ(nowhere.status, 404);
  EXPECT_EQ(nowhere.body["field"], "select.hostname");
}

TEST_F(SelectingHerd, acts_on_what_is_known_and_names_the_hosts_that_are_not_there) {
  herd.power_off({2});
  herd.time().run_for(5s);
  const ActionAnswer stopped = herd.ask(1, stop({{"label", "app=web"}}));
  EXPECT_EQ(stopped.status, 207);
  EXPECT_THAT(done(stopped), ElementsAre(testing::Pair("web-1", 204)));
  ASSERT_EQ(stopped.body["missing"].size(), 1u) << stopped.body;
  EXPECT_EQ(stopped.body["missing"][0]["dockerInstance"], herd.host(2).hostname());
  const ActionAnswer none = herd.ask(1, stop({{"name", "web-2"}}));
  EXPECT_EQ(none.status, 404);
  EXPECT_THAT(none.body["error"].get<std::string>(), HasSubstr("1 host did not list"));
  EXPECT_EQ(none.body["missing"].size(), 1u);
}

TEST(SelectingUsers, select_their_own) {
  trust::Users users;
  users["ann"].role = trust::Role::operator_;
  users["vera"].role = trust::Role::viewer;
  const trust::UserBook book = trust::UserBook::of(users);
  SmallHerd herd(2, {}, 1, &book);
  herd.run(1, "hers", {{"Labels", {{"app", "web"}, {"dockherd.owner", "ann"}}}});
  herd.run(2, "others", {{"Labels", {{"app", "web"}}}});
  herd.time().run_for(200ms);
  json action{{"action", "stop-container"}, {"select", {{"label", "app=web"}}}, {"dry_run", true}};
  const auto as = [](const std::string& name, trust::Role role) {
    return http_api::Caller(trust::Principal(name, role), "10.0.0.9", false);
  };
  const ActionAnswer tried = herd.ask(2, action, as("ann", trust::Role::operator_));
  ASSERT_EQ(tried.body["selected"].size(), 1u) << tried.body;
  EXPECT_EQ(tried.body["selected"][0]["name"], "hers");
  // A dry run says what would become of the action: here, that it is refused.
  EXPECT_EQ(herd.ask(2, action, as("vera", trust::Role::viewer)).status, 403);
  action["action"] = "inspect-container";
  EXPECT_EQ(herd.ask(2, action, as("vera", trust::Role::viewer)).body["selected"].size(), 2u);
}

// ---- what came of each is known in the end

constexpr int on_each = 24;

bool is_removal(const DockerRequest& request) {
  return request.method == "DELETE";
}

class ActingOnMany : public testing::Test {
 protected:
  ActingOnMany() {
    for (int number = 1; number <= herd.size(); ++number) {
      for (int i = 0; i < on_each; ++i) {
        const std::string name = "job-" + std::to_string(number) + "-" + std::to_string(i);
        herd.run(number, name, {{"Labels", {{"app", "job"}}}});
      }
    }
    herd.time().run_for(2s);
  }

  static json remove_all() {
    return {{"action", "delete-container"}, {"select", {{"label", "app=job"}}}, {"force", true}};
  }

  static void as_in_the_program(NodeSettings& settings) { settings.longest_act = 10min; }

  /// How long calls take that host's daemon from now on.
  void slow_down(int number, std::function<Duration(const DockerRequest&)> latency) {
    herd.plan(number,
              [this, number, latency = std::move(latency)](
                  const DockerRequest& request) -> std::optional<Result<DockerResponse>> {
                const auto time =
                    std::chrono::duration_cast<std::chrono::microseconds>(latency(request));
                herd.docker(number).settings().call = {time, time};
                return std::nullopt;
              });
  }

  SmallHerd herd{3, as_in_the_program};
};

/// As dockerd on a starved machine: while it removes containers it lists none in time.
TEST_F(ActingOnMany, slow_daemons_are_waited_for_few_at_a_time) {
  std::size_t most_at_once = 0;
  for (int number = 1; number <= herd.size(); ++number) {
    slow_down(number, [&, number](const DockerRequest& request) -> Duration {
      const bool lists = request.target.contains("/containers/json");
      const bool selects = request.target.contains("app");
      if (is_removal(request)) {
        most_at_once = std::max(most_at_once, herd.docker(number).calls_in_flight());
      }
      return is_removal(request) ? 40s : lists && !selects ? 60s : 1ms;
    });
  }
  const ActionAnswer answer = herd.ask(1, remove_all());
  EXPECT_EQ(answer.status, 200) << answer.body["summary"];
  EXPECT_EQ(answer.body["summary"]["succeeded"], 3 * on_each) << answer.body["summary"];
  EXPECT_EQ(herd.total(), 0u);
  EXPECT_LE(most_at_once, 8u);  // Some are the agent's own looks.
}

TEST_F(ActingOnMany, what_an_agent_could_not_answer_any_more_is_found_out) {
  for (int number = 1; number <= herd.size(); ++number) {
    slow_down(number, [](const DockerRequest& request) -> Duration {
      return is_removal(request) ? 2s : 1ms;
    });
  }
  const auto answer = herd.send(1, remove_all());
  herd.time().run_for(3s);
  herd.restart_agent(2);
  ASSERT_TRUE(herd.run_until([&] { return answer->status != 0; }, 1h));
  EXPECT_EQ(answer->status, 200) << answer->body["summary"];
  EXPECT_EQ(answer->body["summary"]["unknown"], 0) << answer->body["summary"];
  EXPECT_EQ(herd.total(), 0u);
}

TEST_F(ActingOnMany, a_daemon_that_hangs_is_not_waited_for_once_for_each) {
  slow_down(2, [](const DockerRequest& request) -> Duration {
    return request.target.contains("app") ? Duration(1ms) : 1h;
  });
  const TimePoint begun = herd.time().now();
  const ActionAnswer answer = herd.ask(1, remove_all());
  EXPECT_LT(herd.time().now() - begun, 5min);
  EXPECT_EQ(answer.status, 207);
  EXPECT_EQ(answer.body["summary"]["succeeded"], 2 * on_each) << answer.body["summary"];
  // Nobody can know what came of those that were begun, and the others were left alone.
  EXPECT_LE(answer.body["summary"]["unknown"], 4) << answer.body["summary"];
}

/// What inspect-container answers of a container in that state.
ActionReply inspected(const json& state) {
  docker_client::DockerResponse response(200, dump_json(json{{"State", state}}));
  response.headers.emplace_back("Content-Type", "application/json");
  return docker_reply("h", response);
}

TEST(ActOutcome, is_read_from_the_state_of_the_container) {
  using enum ContainerOperation;
  const auto outcome = [](ContainerOperation operation, const json& state) {
    ContainerAction action;
    action.operation = operation;
    return outcome_of(action, inspected(state));
  };
  const json runs{{"Status", "running"}, {"Running", true}, {"Paused", false}};
  const json paused{{"Status", "paused"}, {"Running", true}, {"Paused", true}};
  const json ended{{"Running", false}, {"StartedAt", "2026-01-01T00:00:00Z"}};
  const json made{{"Running", false}, {"StartedAt", "0001-01-01T00:00:00Z"}};
  EXPECT_EQ(outcome(remove, runs), ActOutcome::not_done);
  EXPECT_EQ(outcome(remove, {{"Status", "removing"}}), ActOutcome::under_way);
  EXPECT_EQ(outcome(stop, runs), ActOutcome::not_done);
  EXPECT_EQ(outcome(stop, ended), ActOutcome::done);
  EXPECT_EQ(outcome(kill, ended), ActOutcome::done);
  EXPECT_EQ(outcome(pause, paused), ActOutcome::done);
  EXPECT_EQ(outcome(unpause, paused), ActOutcome::not_done);
  EXPECT_EQ(outcome(start, runs), ActOutcome::done);
  EXPECT_EQ(outcome(start, made), ActOutcome::not_done);
  EXPECT_EQ(outcome(start, ended), ActOutcome::unclear);
  EXPECT_EQ(outcome(restart, runs), ActOutcome::unclear);
}

TEST(ActOutcome, a_container_that_is_gone_was_removed) {
  ContainerAction action;
  action.operation = ContainerOperation::remove;
  EXPECT_EQ(outcome_of(action, ActionReply(404, "{}")), ActOutcome::done);
  EXPECT_EQ(outcome_of(action, ActionReply(504, "{}")), ActOutcome::under_way);
  action.operation = ContainerOperation::stop;
  EXPECT_EQ(outcome_of(action, ActionReply(404, "{}")), ActOutcome::gone);
}

}  // namespace
}  // namespace dockherd::agent
