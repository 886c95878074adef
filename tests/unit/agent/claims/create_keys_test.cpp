// Creates under an Idempotency-Key: whole hosts with the faults after which a client repeats.
#include "agent/claims/create_keys.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/limits.hpp"
#include "tests/unit/agent/small_herd.hpp"

namespace dockherd::agent {
namespace {

using namespace std::chrono_literals;
using testing::AnyOf;
using testing::HasSubstr;

json keyed(const std::string& key, int instances = 0) {
  json action{{"action", "create-container"}, {"image", "busybox"}, {"key", key}};
  if (instances > 0) action["instances"] = instances;
  return action;
}

std::string made_id(const ActionAnswer& answer) {
  return answer.status == 200 ? answer.body["Response"]["Body"]["Id"].get<std::string>() : "";
}

/// Containers under the key, over all daemons.
std::size_t made_under(SmallHerd& herd, const std::string& key) {
  std::size_t count = 0;
  for (int number = 1; number <= herd.size(); ++number) {
    for (const auto& [id, container] : herd.host(number).daemon().containers()) {
      const auto label = container.labels.find(key_label);
      if (label != container.labels.end() && label->second == key) ++count;
    }
  }
  return count;
}

void set_schedulable(SmallHerd& herd, const std::string& operation,
                     const std::vector<int>& numbers) {
  for (const int number : numbers) {
    ASSERT_EQ(herd.ask(number, json{{"action", operation}}).status, 200);
  }
}

/// Asks, through host 1, for one under each of these keys while only host 2 takes containers and
/// its daemon hangs: it has been given them, and nobody knows what comes of it.
void give_to_host_2_which_hangs(SmallHerd& herd, const std::vector<std::string>& keys) {
  std::vector<int> others;
  for (int number = 1; number <= herd.size(); ++number) {
    if (number != 2) others.push_back(number);
  }
  set_schedulable(herd, "unregister", others);
  herd.docker(2).slow_down(1e6);
  std::vector<std::shared_ptr<const ActionAnswer>> answers;
  answers.reserve(keys.size());
  for (const std::string& key : keys) answers.push_back(herd.send(1, keyed(key)));
  herd.time().run_for(1min);
  for (const auto& answer : answers) EXPECT_GE(answer->status, 500) << answer->body;
  set_schedulable(herd, "register", others);
}

TEST(CreateKeys, a_repeat_through_any_node_is_answered_with_the_same_container) {
  SmallHerd herd(3);
  const ActionAnswer first = herd.ask(1, keyed("one"));
  ASSERT_EQ(first.status, 200) << first.body;
  EXPECT_FALSE(first.body.contains("repeated"));
  for (const int through : {1, 2, 3}) {
    const ActionAnswer again = herd.ask(through, keyed("one"));
    EXPECT_EQ(made_id(again), made_id(first)) << again.body;
    EXPECT_EQ(again.body["repeated"], true);
  }
  EXPECT_EQ(herd.total(), 1u);
}

TEST(CreateKeys, of_repeats_at_one_moment_through_all_nodes_one_goes_on) {
  SmallHerd herd(4);
  std::map<std::string, std::vector<std::shared_ptr<const ActionAnswer>>> answers;
  for (int number = 1; number <= 20; ++number) {
    const std::string key = "race-" + std::to_string(number);
    for (const int through : {1, 2, 3, 4}) answers[key].push_back(herd.send(through, keyed(key)));
  }
  herd.time().run_for(30s);
  for (const auto& [key, of_key] : answers) {
    EXPECT_EQ(made_under(herd, key), 1u) << key;
    std::set<std::string> ids;
    for (const auto& answer : of_key) {
      EXPECT_THAT(answer->status, AnyOf(200, 409)) << answer->body;
      if (answer->status == 200) ids.insert(made_id(*answer));
      if (answer->status != 409) continue;
      EXPECT_THAT(answer->body["error"].get<std::string>(), HasSubstr("Idempotency-Key"));
    }
    EXPECT_EQ(ids.size(), 1u) << key;
    EXPECT_EQ(herd.ask(2, keyed(key)).status, 200);
  }
}

TEST(CreateKeys, a_repeat_after_a_lost_answer_finds_what_was_made) {
  for (const auto how : {fakes::LostAnswer::broken, fakes::LostAnswer::silent}) {
    SmallHerd herd(3);
    for (const int number : {1, 2, 3}) herd.docker(number).lose_next_answers(1, how);
    const ActionAnswer first = herd.ask(1, keyed("lost"));
    EXPECT_GE(first.status, 500) << first.body;
    const ActionAnswer again = herd.ask(2, keyed("lost"));
    EXPECT_EQ(again.status, 200) << again.body;
    EXPECT_EQ(again.body["repeated"], true);
    EXPECT_EQ(herd.total(), 1u);
  }
}

TEST(CreateKeys, what_was_made_but_not_begun_is_begun_by_the_repeat) {
  SmallHerd herd(2);
  json action = keyed("begin");
  action["start"] = true;
  for (const int number : {1, 2}) {
    herd.docker(number).lose_next_answers(1, fakes::LostAnswer::broken);
  }
  EXPECT_GE(herd.ask(1, action).status, 500);
  for (const int number : {1, 2}) herd.docker(number).lose_next_answers(0, {});
  const ActionAnswer again = herd.ask(2, action);
  EXPECT_EQ(again.status, 200) << again.body;
  ASSERT_EQ(herd.total(), 1u);
  for (const int number : {1, 2}) {
    for (const auto& [id, container] : herd.host(number).daemon().containers()) {
      EXPECT_EQ(container.state, fakes::ContainerState::running);
    }
  }
}

// Whether the daemon goes on with a create whose caller has given up follows from the seed.
TEST(CreateKeys, a_daemon_that_hangs_is_waited_for_and_no_other_is_given_a_second_one) {
  std::set<std::size_t> made_when_it_answers;
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    SmallHerd herd(3, {}, seed);
    give_to_host_2_which_hangs(herd, {"slow"});
    const ActionAnswer refused = herd.ask(3, keyed("slow"));
    EXPECT_EQ(refused.status, 503) << refused.body;
    EXPECT_THAT(refused.body["error"].get<std::string>(),
                HasSubstr("given to host2, whose daemon does not answer"));
    EXPECT_EQ(herd.counts()[0] + herd.counts()[2], 0u);
    made_when_it_answers.insert(made_under(herd, "slow"));
    herd.docker(2).slow_down(1);
    herd.time().run_for(15s);
    const ActionAnswer again = herd.ask(3, keyed("slow"));
    EXPECT_EQ(again.status, 200) << again.body;
    EXPECT_EQ(herd.total(), 1u);
  }
  EXPECT_EQ(made_when_it_answers, (std::set<std::size_t>{0, 1}));
}

TEST(CreateKeys, an_agent_that_has_just_started_asks_when_it_knows_its_peers) {
  SmallHerd herd(2);
  const ActionAnswer first = herd.ask(2, keyed("young", 4));
  ASSERT_EQ(first.status, 200) << first.body;
  herd.host(1).end_agent(sim::Ending::killed);
  herd.time().run_for(5s);
  herd.host(1).start_agent();
  const ActionAnswer again = herd.ask(1, keyed("young", 4));
  EXPECT_EQ(again.status, 200) << again.body;
  EXPECT_EQ(made_under(herd, "young"), 4u);
}

TEST(CreateKeys, an_arbiter_that_does_not_answer_is_waited_for_until_it_is_lost) {
  SmallHerd herd(4);
  const ActionAnswer before = herd.ask(1, keyed("before", 4));
  ASSERT_EQ(before.status, 200) << before.body;
  set_schedulable(herd, "unregister", {4});
  herd.host(4).set_frozen(true);
  for (const char* key : {"a", "b", "c", "d", "e", "f"}) {
    const ActionAnswer answer = herd.ask(1, keyed(key));
    EXPECT_EQ(answer.status, 200) << answer.body;
  }
  herd.host(4).set_frozen(false);
  herd.time().run_for(10s);
  for (const char* key : {"a", "b", "c", "d", "e", "f"}) {
    EXPECT_EQ(herd.ask(4, keyed(key)).body["repeated"], true) << key;
    EXPECT_EQ(made_under(herd, key), 1u) << key;
  }
}

TEST(CreateKeys, what_goes_on_is_known_to_those_that_decide_after_others_have_restarted) {
  SmallHerd herd(5);
  set_schedulable(herd, "unregister", {2, 3, 4, 5});
  herd.docker(1).slow_down(600);
  const auto first = herd.send(1, keyed("long", 40));
  ASSERT_TRUE(herd.run_until([&] { return herd.total() >= 1; }, 10s));
  for (const int number : {2, 3, 4, 5}) {
    herd.stop_agent(number);
    herd.start_agent(number);
    herd.time().run_for(1500ms);
  }
  ASSERT_EQ(first->status, 0) << "it ended too early to show anything";
  EXPECT_EQ(herd.ask(3, keyed("long", 40)).status, 409);
  herd.docker(1).slow_down(1);
  ASSERT_TRUE(herd.run_until([&] { return first->status != 0; }, 1min));
  EXPECT_EQ(first->status, 200) << first->body;
  herd.time().run_for(1s);
  EXPECT_EQ(herd.ask(4, keyed("long", 40)).status, 200);
  EXPECT_EQ(made_under(herd, "long"), 40u);
}

TEST(CreateKeys, an_agent_that_comes_and_goes_all_the_time_stops_no_create) {
  SmallHerd herd(4);
  herd.time().run_for(20s);
  for (int round = 1; round <= 6; ++round) {
    herd.restart_agent(4);
    const ActionAnswer answer = herd.ask(1, keyed("round-" + std::to_string(round)));
    EXPECT_EQ(answer.status, 200) << answer.body;
  }
}

TEST(CreateKeys, a_lost_host_that_was_given_something_is_waited_for) {
  SmallHerd herd(4);
  give_to_host_2_which_hangs(herd, {"lost"});
  herd.power_off({2});
  herd.time().run_for(5s);
  for (const int through : {1, 3, 4}) {
    const ActionAnswer refused = herd.ask(through, keyed("lost"));
    EXPECT_EQ(refused.status, 503) << refused.body;
    EXPECT_THAT(refused.body["error"].get<std::string>(), HasSubstr("host2, which is lost"));
  }
  herd.start_agent(2);
  herd.time().run_for(5s);
  EXPECT_EQ(herd.ask(3, keyed("lost")).status, 200);
  EXPECT_EQ(made_under(herd, "lost"), 1u);
}

TEST(CreateKeys, what_the_arbiters_remember_outlives_all_agents_that_restart_one_after_the_other) {
  SmallHerd herd(6);
  std::vector<std::string> keys;
  for (int number = 1; number <= 12; ++number) keys.push_back("key-" + std::to_string(number));
  give_to_host_2_which_hangs(herd, keys);
  herd.power_off({2});
  herd.time().run_for(5s);
  for (const int number : {1, 3, 4, 5, 6, 3, 1}) herd.restart_agent(number);
  for (const std::string& key : keys) {
    const ActionAnswer refused = herd.ask(4, keyed(key));
    EXPECT_EQ(refused.status, 503) << key << " " << refused.body;
    EXPECT_THAT(refused.body["error"].get<std::string>(), HasSubstr("host2")) << key;
  }
  for (const int number : {1, 3, 4, 5, 6}) {
    EXPECT_TRUE(herd.host(number).daemon().containers().empty()) << number;
  }
}

TEST(CreateKeys, a_host_that_has_refused_for_certain_is_not_waited_for) {
  SmallHerd herd(3);
  set_schedulable(herd, "unregister", {1, 3});
  herd.plan(2, answer_always("POST", "/containers/create", refusal(400, "no such thing")));
  EXPECT_EQ(herd.ask(1, keyed("refused")).status, 400);
  set_schedulable(herd, "register", {1, 3});
  herd.power_off({2});
  herd.time().run_for(5s);
  const ActionAnswer again = herd.ask(3, keyed("refused"));
  EXPECT_EQ(again.status, 200) << again.body;
}

TEST(CreateKeys, a_bulk_whose_asked_agent_is_killed_in_the_middle_is_completed_through_another) {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    SmallHerd herd(3, {}, seed);
    herd.send(1, keyed("cut", 30));
    ASSERT_TRUE(herd.run_until([&] { return herd.total() >= 5; }, 10s));
    herd.host(1).end_agent(sim::Ending::killed);
    ASSERT_LT(herd.total(), 30u);
    herd.time().run_for(5s);
    herd.start_agent(1);
    herd.time().run_for(5s);
    const ActionAnswer again = herd.ask(2, keyed("cut", 30));
    EXPECT_EQ(again.status, 200) << again.body;
    EXPECT_EQ(again.body["summary"]["created"], 30);
    EXPECT_EQ(made_under(herd, "cut"), 30u);
  }
}

TEST(CreateKeys, of_a_bulk_only_what_is_not_there_any_more_is_made_again) {
  SmallHerd herd(3);
  ASSERT_EQ(herd.ask(1, keyed("bulk", 9)).status, 200);
  const auto& on_2 = herd.host(2).daemon().containers();
  std::set<std::string> gone;
  for (const auto& [id, container] : on_2) gone.insert(id);
  ASSERT_EQ(gone.size(), 3u);
  for (const std::string& id : gone) {
    EXPECT_EQ(herd.ask(1, json{{"action", "delete-container"}, {"id", id}}).status, 200);
  }
  const ActionAnswer again = herd.ask(3, keyed("bulk", 9));
  EXPECT_EQ(again.body["summary"]["created"], 9) << again.body;
  EXPECT_EQ(made_under(herd, "bulk"), 9u);
  const auto& answers = again.body["containers"];
  EXPECT_EQ(std::count_if(answers.begin(), answers.end(),
                          [](const json& item) { return item.contains("repeated"); }),
            6);
}

TEST(CreateKeys, the_key_of_another_request_is_refused_and_one_that_is_no_key_is_named) {
  SmallHerd herd(2);
  ASSERT_EQ(herd.ask(1, keyed("same")).status, 200);
  json other = keyed("same");
  other["name"] = "other";
  const ActionAnswer refused = herd.ask(2, other);
  EXPECT_EQ(refused.status, 422) << refused.body;
  EXPECT_THAT(refused.body["error"].get<std::string>(), HasSubstr("another request"));
  EXPECT_EQ(herd.ask(2, keyed("same")).status, 200);  // It is not taken for under way.
  for (const std::string& wrong : {std::string("a b"), std::string(129, 'k')}) {
    const ActionAnswer answer = herd.ask(1, keyed(wrong));
    EXPECT_EQ(answer.status, 400) << answer.body;
    EXPECT_EQ(answer.body["field"], "key");
  }
  EXPECT_EQ(herd.total(), 1u);
}

http_api::Caller operator_named(const std::string& name) {
  return {trust::Principal(name, trust::Role::operator_), "10.0.0.9", false};
}

trust::UserBook two_operators() {
  trust::Users users;
  users["ann"].role = trust::Role::operator_;
  users["bob"].role = trust::Role::operator_;
  return trust::UserBook::of(users);
}

TEST(CreateKeys, keys_of_different_users_are_different_keys) {
  const trust::UserBook users = two_operators();
  SmallHerd herd(2, {}, 1, &users);
  const ActionAnswer of_ann = herd.ask(1, keyed("k"), operator_named("ann"));
  const ActionAnswer of_bob = herd.ask(2, keyed("k"), operator_named("bob"));
  EXPECT_EQ(of_ann.status, 200) << of_ann.body;
  EXPECT_EQ(of_bob.status, 200) << of_bob.body;
  EXPECT_NE(made_id(of_ann), made_id(of_bob));
  EXPECT_EQ(made_id(herd.ask(2, keyed("k"), operator_named("ann"))), made_id(of_ann));
  EXPECT_EQ(herd.total(), 2u);
}

TEST(CreateKeys, labels_of_an_image_and_of_what_is_superseded_stand_for_no_earlier_try) {
  const trust::UserBook users = two_operators();
  SmallHerd herd(2, {}, 1, &users);
  KeyMark mark;
  mark.key = "k";
  mark.user = "ann";
  mark.request = "0123456789abcdef";
  json body = json::object();
  put_mark(body, mark);
  herd.run(1, "by-an-image", body);
  body["Labels"][std::string(trust::owner_label)] = "ann";
  herd.run(2, "web-superseded-0123456789ab", body);
  herd.time().run_for(1s);
  EXPECT_EQ(herd.ask(1, keyed("k"), operator_named("ann")).status, 200);
  herd.run(2, "web", body);  // This one is hers.
  EXPECT_EQ(herd.ask(1, keyed("k"), operator_named("ann")).status, 422);
}

}  // namespace
}  // namespace dockherd::agent
