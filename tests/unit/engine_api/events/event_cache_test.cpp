#include "engine_api/events/event_cache.hpp"

#include <gmock/gmock.h>

namespace dockherd::engine_api {
namespace {

using testing::HasSubstr;

NodeView caching_node(const std::string& name) {
  NodeView view;
  view.id = "id-of-" + name;
  view.name = name;
  return view;
}

const std::string start_event =
    R"({"Type":"container","Action":"start","Actor":{"ID":"c1"},"timeNano":7})";

}  // namespace

TEST(EventCache, are_made_once_for_all_who_are_told) {
  EventCache texts;
  const SharedEvent first = texts.of(start_event, caching_node("h1"));
  EXPECT_EQ(first, texts.of(start_event, caching_node("h1")));
  EXPECT_THAT(first->line, HasSubstr(R"("node.name":"h1")"));
  EXPECT_THAT(texts.of(start_event, caching_node("h2"))->line, HasSubstr(R"("node.name":"h2")"));
  EXPECT_EQ(start_event, texts.of(start_event, NodeView())->line);  // The herd's own.
}

TEST(EventCache, know_when_it_was_and_what_makes_it_the_one_that_it_is) {
  const SharedEvent event = EventCache::of_herd(start_event);
  EXPECT_EQ(7, event->time_nano);
  EXPECT_EQ("\n\"container\"\n\"start\"\n\"c1\"", event->identity);
  EXPECT_EQ(std::nullopt, EventCache::of_herd(R"({"time":2})")->time_nano);
  EXPECT_EQ(2'000'000'000, EventCache::of_herd(R"({"time":2})")->time);
}

TEST(EventCache, are_forgotten_before_they_are_too_many) {
  EventCache texts;
  const SharedEvent first = texts.of(start_event, caching_node("h1"));
  for (int i = 0; i < 20; ++i) {
    texts.of(R"({"Type":")" + std::to_string(i) + std::string(1u << 20, 'x') + "\"}",
             caching_node("h1"));
  }
  EXPECT_NE(first, texts.of(start_event, caching_node("h1")));
  EXPECT_EQ(nullptr, texts.of("garbage", caching_node("h1")));
}

}  // namespace dockherd::engine_api
