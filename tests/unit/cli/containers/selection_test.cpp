#include "cli/containers/selection.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/containers/filters.hpp"
#include "cli/herd/herd_client.hpp"
#include "cli/output/complaint.hpp"

using namespace dockherd;
using namespace dockherd::cli;
using testing::HasSubstr;

namespace {

TEST(Selection, is_by_names_or_by_what_they_have_in_common) {
  SelectionFlags names;
  names.references = {"a", "b"};
  EXPECT_EQ(*selection_of(names), json::parse(R"({"ids":["a","b"]})"));
  SelectionFlags common;
  common.labels = {"app=web", "tier"};
  common.host = "host1";
  common.template_name = "web";
  EXPECT_EQ(*selection_of(common),
            json::parse(
                R"({"select":{"label":["app=web","tier"],"hostname":"host1","template":"web"}})"));
  EXPECT_THAT(selection_of({}).error().message, HasSubstr("which containers?"));
  common.references = {"a"};
  EXPECT_THAT(selection_of(common).error().message, HasSubstr("not both"));
}

TEST(Filters, are_dockers) {
  EXPECT_EQ(*filters_of({"label=a=b", "label=c", "status=exited"}),
            json::parse(R"({"label":["a=b","c"],"status":["exited"]})"));
  EXPECT_THAT(filters_of({"label"}).error().message, HasSubstr("--filter must be KEY=VALUE"));
}

TEST(Complaint, names_the_flag_that_the_field_came_from) {
  HerdReply reply;
  reply.status = 400;
  reply.body = R"({"code":"bad_request","error":"instances must be less","field":"instances"})";
  EXPECT_EQ(sentence_of(refusal_of(reply)), "--instances must be less");
  reply.body = R"({"code":"not_found","error":"no template \"x\"","field":"template"})";
  EXPECT_EQ(sentence_of(refusal_of(reply)), "--template: no template \"x\"");
  reply.body = R"({"message":"No such container: x"})";
  EXPECT_EQ(sentence_of(refusal_of(reply)), "No such container: x");
}

TEST(Complaint, the_exit_code_says_who_is_at_fault) {
  HerdReply reply;
  for (const auto& [status, code] :
       {std::pair{400, 2}, {404, 1}, {500, 1}, {401, 125}, {403, 125}, {429, 125}}) {
    reply.status = status;
    EXPECT_EQ(exit_code_of(refusal_of(reply)), code) << status;
  }
  EXPECT_EQ(exit_code_of(Error(errc::not_sent, "")), 125);
  EXPECT_EQ(exit_code_of(Error(errc::peer_lost, "")), 125);
  EXPECT_EQ(exit_code_of(Error(errc::bad_request, "")), 2);
  EXPECT_EQ(exit_code_of(Error(errc::timeout, "")), 124);
}

TEST(Refusal, says_whether_something_may_have_been_done) {
  const auto after = [](int status, const std::string& code) {
    return may_be_done(refusal_of(HerdReply{status, R"({"code":")" + code + R"("})"}));
  };
  EXPECT_TRUE(after(503, "docker_refused"));
  EXPECT_TRUE(after(504, "timeout"));
  EXPECT_FALSE(after(503, "busy"));
  EXPECT_FALSE(after(404, ""));
  EXPECT_TRUE(may_be_done(Error(errc::peer_lost, "")));
  EXPECT_FALSE(may_be_done(Error(errc::not_sent, "")));
}

TEST(HerdRequest, only_what_changes_nothing_or_has_a_key_is_repeatable) {
  const auto repeatable = [](const char* action) {
    return request_of(json::parse(action)).repeatable;
  };
  EXPECT_TRUE(repeatable(R"({"action":"list-nodes"})"));
  EXPECT_TRUE(repeatable(R"({"action":"create-container","key":"k"})"));
  EXPECT_TRUE(repeatable(R"({"action":"stop-container","dry_run":true})"));
  EXPECT_FALSE(repeatable(R"({"action":"create-container"})"));
  EXPECT_FALSE(repeatable(R"({"action":"stop-container"})"));
}

}  // namespace
