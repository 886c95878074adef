#include "agent/actions/create_reply.hpp"

#include <gtest/gtest.h>

#include "base/json_reader.hpp"

namespace dockherd::agent {
namespace {

TEST(CreateReplyTest, says_what_was_created) {
  const std::string envelope =
      R"({"statusCode":201,"dockerInstance":"h1","Response":{"Body":{"Id":"3f4e","Warnings":[]}}})";
  const CreateReply reply = read_create_reply(200, envelope, "h1");
  EXPECT_EQ(reply.id, "3f4e");
  EXPECT_EQ(reply.host, "h1");
  EXPECT_EQ(reply.docker_body, R"({"Id":"3f4e","Warnings":[]})");
  EXPECT_EQ(reply.envelope, envelope);
  EXPECT_EQ(reply.error, "");
}

TEST(CreateReplyTest, says_why_nothing_was) {
  const CreateReply full =
      read_create_reply(409, R"({"error":"h2 has more","code":"declined","load":7})", "h2");
  EXPECT_EQ(full.code, errc::declined);
  EXPECT_EQ(full.load, 7U);
  EXPECT_EQ(full.error, "h2 has more");
  const json envelope = json::parse(full.envelope);
  EXPECT_EQ(envelope["dockerInstance"], "h2");
  EXPECT_EQ(envelope["statusCode"], 409);
  const CreateReply lacking = read_create_reply(
      404, R"({"error":"no image","code":"docker_refused","image_missing":"web"})", "h2");
  EXPECT_EQ(lacking.missing_image, "web");
}

TEST(CreateReplyTest, what_is_not_understood_is_kept_as_text) {
  EXPECT_EQ(read_create_reply(502, "<html>", "h2").error, "<html>");
  EXPECT_EQ(read_create_reply(200, "7", "h2").id, "");
}

TEST(CreateReplyTest, an_error_of_our_own_reads_like_a_host_s) {
  const CreateReply lost = failed_create(Error(errc::peer_lost, "it was lost").at_node("h3"));
  EXPECT_EQ(lost.code, errc::peer_lost);
  EXPECT_EQ(lost.host, "h3");
  EXPECT_EQ(lost.status, 502);
  EXPECT_EQ(json::parse(lost.envelope)["error"], lost.error);
}

}  // namespace
}  // namespace dockherd::agent
