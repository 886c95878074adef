// The arbiter of idempotency keys by itself.
#include "agent/claims/key_arbiter.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/limits.hpp"
#include "tests/unit/agent/watching_agent.hpp"

namespace dockherd::agent {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

class KeyArbiter : public WatchingTest {
 protected:
  KeyArbiter() {
    add_agent();
    NodeStatus status;
    status.hostname = "asker";
    arbiter().herd.nodes.put(asker, std::move(status));
  }

  WatchingAgent& arbiter() { return *agents.front(); }
  ActionReply claim(const std::string& key, const std::string& token) {
    ClaimKeyAction action;
    action.key = key;
    action.token = token;
    return arbiter().keys.decide(asker, action);
  }
  /// What a claim is told of those before it.
  json given(const std::string& key, const std::string& token) {
    const ActionReply reply = claim(key, token);
    EXPECT_EQ(reply.status, 200) << reply.body;
    return json::parse(reply.body)["given"];
  }
  bool tell(const json& notice) {
    return arbiter().keys.noted(asker, dump_json(notice)).has_value();
  }
  void give(const std::string& key, const std::string& token, const json& places) {
    EXPECT_TRUE(tell(json{{"key", key}, {"token", token}, {"given", places}}));
  }
  void end(const std::string& key, const std::string& token) {
    EXPECT_TRUE(tell(json{{"key", key}, {"token", token}, {"ended", true}}));
  }

  const NodeId asker{{7, 7, 7}};
};

TEST_F(KeyArbiter, while_one_goes_on_another_is_refused_until_it_ends) {
  EXPECT_EQ(claim("k", "first").status, 200);
  EXPECT_EQ(claim("k", "second").status, 409);
  EXPECT_EQ(claim("k", "first").status, 200);
  EXPECT_EQ(claim("other", "second").status, 200);
  end("k", "first");
  EXPECT_EQ(claim("k", "second").status, 200);
}

TEST_F(KeyArbiter,
       one_whose_end_is_never_heard_of_gives_way_when_its_node_is_lost_or_after_a_while) {
  EXPECT_EQ(claim("k", "first").status, 200);
  time.run_for(11min);
  EXPECT_EQ(claim("k", "second").status, 409);
  time.run_for(2min);
  EXPECT_EQ(claim("k", "second").status, 200);
  EXPECT_EQ(claim("k", "third").status, 409);
  arbiter().herd.nodes.remove(asker, "silent", time.now());
  arbiter().keys.on_lost(asker, false);
  EXPECT_EQ(claim("k", "third").status, 409) << "it may be back in a moment";
  time.run_for(4s);
  EXPECT_EQ(claim("k", "third").status, 200);
}

TEST_F(KeyArbiter, a_host_that_was_given_one_is_remembered_for_an_hour_unless_it_has_not_made_it) {
  claim("k", "first");
  give("k", "first", json{{"1", "host1"}, {"2", "host2"}});
  give("k", "first", json{{"2", ""}});
  end("k", "first");
  time.run_for(59min);
  EXPECT_EQ(given("k", "second"), (json{{"1", "host1"}}));
  end("k", "second");
  time.run_for(2min);
  EXPECT_EQ(given("k", "third"), json::object());
}

TEST_F(KeyArbiter, news_of_others_change_nothing) {
  claim("k", "first");
  give("k", "wrong", json{{"1", "host1"}});
  end("k", "wrong");
  const NodeId stranger({9, 9});
  EXPECT_TRUE(arbiter().keys.noted(stranger, R"({"key":"k","token":"first","ended":true})"));
  EXPECT_EQ(claim("k", "second").status, 409);
  end("k", "first");
  EXPECT_EQ(given("k", "second"), json::object());
}

TEST_F(KeyArbiter, news_that_are_not_understood_are_refused) {
  for (const char* wrong :
       {"", "[]", "{}", R"({"key":1,"token":"t"})", R"({"key":"k","token":"t","ended":"yes"})"}) {
    EXPECT_FALSE(arbiter().keys.noted(asker, wrong)) << wrong;
  }
  // Numbers that no item has.
  claim("k", "first");
  give("k", "first", json{{"-1", "a"}, {"x", "b"}, {"4294967297", "c"}, {"1", 5}, {"3", "host3"}});
  end("k", "first");
  EXPECT_EQ(given("k", "second"), (json{{"3", "host3"}}));
}

TEST_F(KeyArbiter, when_there_are_too_many_keys_the_one_that_ended_first_is_forgotten) {
  for (std::size_t number = 0; number < limits::create_keys; ++number) {
    ASSERT_EQ(claim(std::to_string(number), "t").status, 200) << number;
  }
  EXPECT_EQ(claim("one too many", "t").status, 503);  // All go on.
  EXPECT_EQ(claim("0", "another").status, 409);
  for (const char* ended : {"17", "4"}) {
    give(ended, "t", json{{"1", "host1"}});
    end(ended, "t");
    time.run_for(1s);
  }
  EXPECT_EQ(claim("one more", "t").status, 200);
  EXPECT_EQ(claim("one too many", "t").status, 200);
  EXPECT_EQ(claim("even more", "t").status, 503);
  EXPECT_EQ(claim("4", "again").status, 503);  // Forgotten.
}

TEST_F(KeyArbiter, of_too_many_keys_the_later_one_is_kept) {
  for (std::size_t number = 0; number < limits::create_keys; ++number) {
    const std::string key = std::to_string(number);
    ASSERT_EQ(claim(key, "t").status, 200);
    if (number < 2) give(key, "t", json{{"1", "host" + key}});
    if (number < 2) end(key, "t");
    if (number < 2) time.run_for(1s);
  }
  EXPECT_EQ(claim("one more", "t").status, 200);
  EXPECT_EQ(given("1", "again"), (json{{"1", "host1"}}));
  EXPECT_EQ(claim("0", "again").status, 503);
}

TEST_F(KeyArbiter, an_agent_that_joins_is_told_what_it_is_to_decide_from_now_on) {
  arbiter().herd.nodes.remove(asker, std::nullopt, time.now());
  WatchingAgent& joiner = add_agent();
  arbiter().start();
  for (int number = 1; number <= 10; ++number) {
    const std::string key = "key-" + std::to_string(number);
    ASSERT_TRUE(tell(json{{"key", key}, {"given", {{"1", "host9"}}}}));
  }
  joiner.start();
  time.run_for(5s);
  for (int number = 1; number <= 10; ++number) {
    ClaimKeyAction action;
    action.key = "key-" + std::to_string(number);
    action.token = "t";
    const ActionReply reply = joiner.keys.decide(joiner.id(), action);
    EXPECT_EQ(json::parse(reply.body)["given"], (json{{"1", "host9"}})) << action.key;
  }
}

}  // namespace
}  // namespace dockherd::agent
