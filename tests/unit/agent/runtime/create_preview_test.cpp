// Where a bulk would go: what is said must be what then happens.
#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>

#include "tests/unit/agent/small_herd.hpp"

namespace dockherd::agent {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

/// The same action, tried only.
json tried(json action) {
  action["dry_run"] = true;
  return action;
}

std::vector<std::size_t> counts_in(const ActionAnswer& preview, std::size_t hosts) {
  std::vector<std::size_t> counts(hosts);
  for (const json& each : preview.body.at("plan")) {
    const std::string hostname = each["dockerInstance"];
    counts.at(static_cast<std::size_t>(hostname.back() - '1')) = each["count"];
  }
  return counts;
}

std::map<std::string, std::string> refusals_in(const ActionAnswer& preview) {
  std::map<std::string, std::string> refusals;
  for (const json& each : preview.body.at("refused")) {
    refusals[each["dockerInstance"]] = each["reason"];
  }
  return refusals;
}

TEST(CreatePreview, says_where_a_bulk_goes_and_makes_nothing) {
  SmallHerd herd(3);
  herd.create_behind(1, 3);
  herd.create_behind(2, 1);
  const json action{{"action", "create-container"}, {"image", "busybox"}, {"instances", 5}};
  const ActionAnswer preview = herd.ask(2, tried(action));
  EXPECT_EQ(preview.status, 200);
  EXPECT_EQ(herd.counts(), (std::vector<std::size_t>{3, 1, 0}));
  EXPECT_EQ(preview.body["summary"], (json{{"asked", 5}, {"placed", 5}}));
  EXPECT_EQ(preview.body["plan"][0],
            (json{{"dockerInstance", "host1"}, {"count", 1}, {"containers_now", 3}}));
  EXPECT_THAT(preview.body["refused"], IsEmpty());
  EXPECT_THAT(counts_in(preview, 3), ElementsAre(1, 2, 2));
  EXPECT_EQ(herd.ask(2, action).status, 200);
  EXPECT_EQ(herd.counts(), (std::vector<std::size_t>{4, 3, 2}));
}

TEST(CreatePreview, says_why_hosts_get_none_or_no_more) {
  SmallHerd herd(4);
  herd.ask(1, {{"action", "unregister"}, {"hostname", "host4"}});
  // One of these has room on a host, and none beside what host 1 has.
  const json host_config = json::parse(R"({"PortBindings":{"80/tcp":[{"HostPort":"8090"}]}})");
  herd.run(1, "first", {{"HostConfig", host_config}});
  herd.time().run_for(1s);
  const json action{{"action", "create-raw-container"},
                    {"instances", 4},
                    {"body", {{"Image", "busybox"}, {"HostConfig", host_config}}}};
  const ActionAnswer preview = herd.ask(3, tried(action));
  EXPECT_THAT(counts_in(preview, 4), ElementsAre(0, 1, 1, 0));
  EXPECT_EQ(preview.body["summary"], (json{{"asked", 4}, {"placed", 2}}));
  const auto refused = refusals_in(preview);
  EXPECT_EQ(refused.size(), 4u) << preview.body;
  EXPECT_THAT(refused.at("host1"), HasSubstr("8090"));
  EXPECT_EQ(refused.at("host4"), "out of the pool");
  const ActionAnswer made = herd.ask(3, action);
  EXPECT_EQ(made.body["summary"]["created"], 2) << made.body["summary"];
  EXPECT_EQ(herd.counts(), (std::vector<std::size_t>{1, 1, 1, 0}));
}

TEST(CreatePreview, knows_that_ports_may_have_the_number_in_them) {
  std::string templates = testing::TempDir() + "dockherd-XXXXXX";
  ASSERT_NE(::mkdtemp(templates.data()), nullptr);
  std::ofstream(templates + "/web.json")
      << R"({"Image": "busybox", "HostConfig": {"PortBindings": {"80/tcp": [{"HostPort": "1808{n}"}]}}})";
  SmallHerd herd(2, [&templates](NodeSettings& settings) { settings.templates = templates; });
  const json action{{"action", "create-container"}, {"template", "web"}, {"instances", 6}};
  EXPECT_EQ(herd.ask(1, tried(action)).body["summary"]["placed"], 6);
  EXPECT_EQ(herd.ask(1, action).body["summary"]["created"], 6);
  std::filesystem::remove_all(templates);
}

TEST(CreatePreview, is_refused_as_the_create_where_no_host_takes_any) {
  SmallHerd herd(2);
  for (const char* host : {"host1", "host2"})
    herd.ask(1, {{"action", "unregister"}, {"hostname", host}});
  const json action{{"action", "create-container"}, {"image", "busybox"}};
  const ActionAnswer preview = herd.ask(1, tried(action));
  const ActionAnswer made = herd.ask(1, action);
  EXPECT_EQ(preview.status, 503);
  EXPECT_EQ(preview.status, made.status);
  EXPECT_THAT(preview.body.dump(), HasSubstr("no host takes new containers"));
}

TEST(CreatePreview, names_that_are_taken_are_said) {
  SmallHerd herd(2);
  herd.run(1, "web-2");
  herd.time().run_for(200ms);
  json action{{"action", "create-container"}, {"image", "busybox"}, {"instances", 3}};
  action["name"] = "web-{n}";
  const ActionAnswer some = herd.ask(2, tried(action));
  EXPECT_EQ(some.body["names_taken"], json::array({"web-2"})) << some.body;
  EXPECT_EQ(some.body["summary"], (json{{"asked", 3}, {"placed", 2}}));
  const ActionAnswer all =
      herd.ask(2, tried({{"action", "create-container"}, {"image", "busybox"}, {"name", "web-2"}}));
  EXPECT_EQ(all.status, 409);
  EXPECT_THAT(all.body["error"].get<std::string>(), HasSubstr("\"/web-2\" is already in use"));
}

TEST(CreatePreview, what_a_user_may_not_have_is_refused_and_uses_nothing_of_his_quota) {
  trust::Users users;
  users["ann"].role = trust::Role::operator_;
  users["ann"].quota.containers = 2;
  const trust::UserBook book = trust::UserBook::of(users);
  SmallHerd herd(2, {}, 1, &book);
  const http_api::Caller ann(trust::Principal("ann", trust::Role::operator_), "10.0.0.9", false);
  json action{{"action", "create-container"}, {"image", "busybox"}, {"instances", 3}};
  const ActionAnswer beyond = herd.ask(1, tried(action), ann);
  EXPECT_EQ(beyond.status, 403) << beyond.body;
  EXPECT_THAT(beyond.body["error"].get<std::string>(), HasSubstr("0 of 2 are used"));
  action["instances"] = 2;
  for (int times = 0; times < 3; ++times) {
    EXPECT_EQ(herd.ask(1, tried(action), ann).body["summary"]["placed"], 2);
  }
  EXPECT_EQ(herd.ask(1, action, ann).status, 200);
}

}  // namespace
}  // namespace dockherd::agent
