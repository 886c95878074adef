#include "engine_api/containers/merge_containers.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/engine_api/answers.hpp"

namespace dockherd::engine_api {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

/// A list of entries like "a5": an id and the second of its creation.
std::string list_of(const std::vector<std::string>& ids) {
  std::string list;
  for (const std::string& id : ids) {
    list += (list.empty() ? "" : ",");
    list += R"({"Id":")" + id + R"(","Created":)" + id.substr(1) + "}";
  }
  return "[" + list + "]";
}

std::vector<std::string> ids_of(const std::string& body) {
  std::vector<std::string> ids;
  for (const json& entry : parsed(body)) ids.push_back(entry["Id"]);
  return ids;
}

TEST(MergeLists, gives_one_list_newest_first) {
  const std::string a = list_of({"a9", "a5", "a5", "a1"});
  const std::string b = list_of({"b8", "b5"});
  const std::string c = list_of({"c9"});
  const std::vector<ListOfHost> lists = {{"h1", a}, {"h2", b}, {"h3", c}};
  const Merged merged = merge_lists(lists, std::nullopt);
  EXPECT_EQ(merged.status, 200);
  EXPECT_THAT(ids_of(merged.body), ElementsAre("a9", "c9", "b8", "a5", "a5", "b5", "a1"));
  EXPECT_THAT(merged.left_out, IsEmpty());
  EXPECT_TRUE(merged.body.ends_with("]\n"));
}

TEST(MergeLists, keeps_the_order_of_each_host_as_its_daemon_gave_it) {
  // Created is in whole seconds, and dockerd knows more.
  const std::string a = list_of({"b5", "a5", "c5"});
  const std::vector<ListOfHost> lists = {{"h1", a}};
  EXPECT_THAT(ids_of(merge_lists(lists, std::nullopt).body), ElementsAre("b5", "a5", "c5"));
}

TEST(MergeLists, stops_at_the_limit) {
  const std::string a = list_of({"a9", "a5"});
  const std::string b = list_of({"b8"});
  const std::vector<ListOfHost> lists = {{"h1", a}, {"h2", b}};
  EXPECT_THAT(ids_of(merge_lists(lists, 2).body), ElementsAre("a9", "b8"));
  EXPECT_THAT(ids_of(merge_lists(lists, 99).body), ElementsAre("a9", "b8", "a5"));
  EXPECT_EQ(merge_lists(lists, 0).body, "[]\n");
}

TEST(MergeLists, of_nothing_is_an_empty_list) {
  EXPECT_EQ(merge_lists({}, std::nullopt).body, "[]\n");
  const std::vector<ListOfHost> lists = {{"h1", "[]"}, {"h2", "null"}};
  const Merged merged = merge_lists(lists, std::nullopt);
  EXPECT_EQ(merged.body, "[]\n");
  EXPECT_THAT(merged.left_out, IsEmpty());
}

TEST(MergeLists, names_hosts_whose_text_is_no_list) {
  const std::string a = list_of({"a9"});
  const std::vector<ListOfHost> lists = {
      {"h1", "{}"}, {"h2", a}, {"h3", ""}, {"h4", "[{\"Id\":"}, {"h5", "[1,"}};
  const Merged merged = merge_lists(lists, std::nullopt);
  EXPECT_THAT(ids_of(merged.body), ElementsAre("a9"));
  EXPECT_THAT(merged.left_out, ElementsAre("h1", "h3", "h4", "h5"));
}

}  // namespace
}  // namespace dockherd::engine_api
