#include "agent/actions/list_memory.hpp"

#include <gtest/gtest.h>

#include "base/json_reader.hpp"
#include "tests/unit/agent/small_herd.hpp"

namespace dockherd::agent {
namespace {

const NodeId h1({1});

NodeAnswer answer(int status, std::string body) {
  return {h1, "h1", bus::Reply(status, std::move(body))};
}

std::string tagged(const std::string& list, std::string_view tag) {
  std::string envelope = body_envelope("h1", list);
  add_tag(envelope, tag);
  return envelope;
}

TEST(ListTag, goes_with_an_envelope_and_leaves_no_trace) {
  std::string envelope = tagged("[]", "7");
  EXPECT_EQ(json::parse(envelope)["tag"], "7");
  EXPECT_EQ(take_tag(envelope), "7");
  EXPECT_EQ(envelope, body_envelope("h1", "[]"));
  EXPECT_EQ(take_tag(envelope), "");
  EXPECT_EQ(envelope, body_envelope("h1", "[]"));
}

TEST(ListMemoryTest, gives_what_is_unchanged_the_list_of_the_question) {
  ListMemory lists;
  EXPECT_EQ(lists.of(h1).tag, "");
  NodeAnswer first = answer(200, tagged("[1]", "a"));
  lists.complete(first, lists.of(h1));
  EXPECT_EQ(list_in(first.body()), "[1]");
  const ListMemory::Known asked = lists.of(h1);
  EXPECT_EQ(asked.tag, "a");
  NodeAnswer newer = answer(200, tagged("[2]", "b"));
  lists.complete(newer, asked);
  NodeAnswer unchanged = answer(unchanged_status, "{}");
  lists.complete(unchanged, asked);
  EXPECT_TRUE(has_list(unchanged));
  EXPECT_EQ(list_in(unchanged.body()), "[1]");
  lists.forget_others_than({});
  EXPECT_EQ(lists.of(h1).tag, "");
}

TEST(ListMemoryTest, an_agent_without_tags_is_asked_for_all_each_time) {
  ListMemory lists;
  NodeAnswer plain = answer(200, body_envelope("h1", "[1]"));
  lists.complete(plain, lists.of(h1));
  EXPECT_EQ(list_in(plain.body()), "[1]");
  EXPECT_EQ(lists.of(h1).tag, "");
}

TEST(ListMemoryTest, a_whole_answer_follows_its_lists_and_its_shape) {
  ListMemory lists;
  ListAction action;
  action.shape = ListShape::flat;
  const auto merged = [&](const std::string& list, std::string_view tag) {
    std::vector<NodeAnswer> answers;
    answers.push_back(answer(200, tagged(list, tag)));
    lists.complete(answers.front(), lists.of(h1));
    return parse_json(lists.merge(answers, {}, action, "h1", TimePoint()).body).value();
  };
  EXPECT_EQ(merged("[1]", "a")["Response"]["Body"], json::array({1}));
  EXPECT_EQ(merged("[2]", "b")["Response"]["Body"], json::array({2}));
  action.shape = ListShape::nodes;
  EXPECT_TRUE(merged("[2]", "b").contains("containers"));
}

TEST(ListMemoryTest, a_herd_s_list_follows_its_hosts) {
  SmallHerd herd(2);
  const json list{{"action", "list-containers"}, {"all", true}};
  const auto count = [&](int through) {
    return herd.ask(through, list).body["Response"]["Body"].size();
  };
  EXPECT_EQ(count(1), 0U);
  const json create{{"action", "create-container"}, {"image", "busybox"}, {"instances", 4}};
  EXPECT_EQ(herd.ask(2, create).status, 200);
  EXPECT_EQ(count(1), 4U);
  EXPECT_EQ(count(1), 4U);
  EXPECT_EQ(count(2), 4U);
  herd.restart_agent(2);
  EXPECT_EQ(count(1), 4U);
}

}  // namespace
}  // namespace dockherd::agent
