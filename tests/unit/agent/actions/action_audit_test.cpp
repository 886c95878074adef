// What the log says of actions: from the action alone, and with what a small herd has made of it.
#include "agent/actions/action_audit.hpp"

#include <gmock/gmock.h>

#include "tests/unit/agent/small_herd.hpp"

namespace dockherd::agent {
namespace {

using testing::AnyOf;
using testing::StartsWith;

http_api::AuditEntry record_for(std::string_view text) {
  const auto action = decode_action(text, ActionOrigin::client);
  EXPECT_TRUE(action.has_value()) << text;
  return action ? record_of(*action) : http_api::AuditEntry();
}

TEST(ActionAudit, says_what_is_asked_and_not_what_it_carries) {
  const auto create =
      record_for(R"({"action":"create-container","template":"web","name":"w","env":["SECRET=x"]})");
  EXPECT_TRUE(create.changes);
  EXPECT_EQ(create.action, "create-container");
  EXPECT_EQ(create.container, "w");
  EXPECT_EQ(record_for(R"({"action":"create-raw-container","body":{}})").action,
            "create-raw-container");
  EXPECT_EQ(record_for(R"({"action":"stop-container","ids":["a","b"]})").container, "a,b");
  EXPECT_EQ(record_for(R"({"action":"unregister","hostname":"h2"})").node, "h2");
  EXPECT_TRUE(record_for(R"({"action":"forget","hostname":"h2"})").changes);
}

TEST(ActionAudit, what_reads_or_only_tries_is_no_change) {
  for (const char* text :
       {R"({"action":"list-nodes"})", R"({"action":"whoami"})", R"({"action":"list-images"})",
        R"({"action":"inspect-container","id":"x"})",
        R"({"action":"create-container","image":"i","dry_run":true})",
        R"({"action":"stop-container","select":{"label":"app=web"},"dry_run":true})"}) {
    EXPECT_FALSE(record_for(text).changes) << text;
  }
  http_api::AuditEntry asked;
  asked.changes = true;
  EXPECT_FALSE(completed(asked, http_api::ActionReply(400, "{}")).changes);
  EXPECT_TRUE(completed(asked, http_api::ActionReply(207, "{}")).changes);
}

TEST(ActionAudit, names_what_was_changed_and_where) {
  SmallHerd herd(2);
  const ActionAnswer one = herd.ask(1, {{"action", "create-container"}, {"image", "busybox"}});
  EXPECT_EQ(one.record.container, one.body["Response"]["Body"]["Id"].get<std::string>());
  EXPECT_EQ(one.record.node, one.body["dockerInstance"].get<std::string>());
  const ActionAnswer bulk = herd.ask(
      1,
      {{"action", "create-container"}, {"image", "busybox"}, {"name", "w-{n}"}, {"instances", 4}});
  EXPECT_EQ(bulk.record.container, "bulk:" + bulk.body["bulk"].get<std::string>());
  EXPECT_EQ(bulk.record.node, "host1,host2");
  EXPECT_EQ(bulk.record.status, 200);
  const ActionAnswer stopped =
      herd.ask(1, {{"action", "stop-container"}, {"select", {{"name", "w-*"}}}, {"timeout", 0}});
  EXPECT_THAT(stopped.record.container, StartsWith("w-"));
  EXPECT_EQ(stopped.record.node, "host1,host2");
  const ActionAnswer removed =
      herd.ask(2, {{"action", "delete-container"}, {"id", "w-1"}, {"force", true}});
  EXPECT_EQ(removed.record.container, "w-1");
  EXPECT_THAT(removed.record.node, AnyOf("host1", "host2"));
}

}  // namespace
}  // namespace dockherd::agent
