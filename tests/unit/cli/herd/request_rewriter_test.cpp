#include "cli/herd/request_rewriter.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace dockherd::cli {
namespace {

TEST(RequestRewriter, gives_each_request_the_token_and_leaves_bodies_alone) {
  const std::string body = "GET / HTTP/1.1\r\n\r\n",
                    added = "Host: herd\r\nAuthorization: Bearer T\r\n\r\n";
  const std::string first = "POST /a HTTP/1.1\r\nContent-Length: 18\r\n",
                    second = "GET /b HTTP/1.1\r\n";
  const std::string sent = first + "\r\n" + body + second + "authorization: other\r\n\r\n";
  RequestRewriter whole({"herd", "T"}), in_pieces({"herd", "T"});
  std::string output;
  for (const char& byte : sent) output += in_pieces.feed({&byte, 1});
  EXPECT_EQ(output, first + added + body + second + added);
  EXPECT_EQ(whole.feed(sent), output);
}

TEST(RequestRewriter, passes_on_nothing_but_web_files_without_the_key) {
  for (const char* request : {"GET /info HTTP/1.1\r\n\r\n", "GET /ui/%2e%2e/info HTTP/1.1\r\n\r\n",
                              "GET /ui/ HTTP/1.1\r\nUpgrade: tcp\r\n\r\n",
                              "GET /ui/ HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n",
                              "GET /info HTTP/1.1\r\nAuthorization: Bearer T\r\n\r\n"}) {
    RequestRewriter rewriter({"herd", "T", "K"});
    EXPECT_EQ(rewriter.feed("GET /ui/ HTTP/1.1\r\n\r\n"),
              "GET /ui/ HTTP/1.1\r\nHost: herd\r\n\r\n");
    EXPECT_EQ(rewriter.feed(request), "") << request;
    EXPECT_THAT(rewriter.response(), testing::StartsWith("HTTP/1.1 401"));
  }
}

TEST(RequestRewriter, takes_the_key_from_a_websocket_and_gives_it_out_for_a_valid_link) {
  const RewriteRules rules{"herd", "T", "K",
                           [](std::string_view target) { return target == "/open"; }};
  EXPECT_THAT(
      RequestRewriter(rules).feed(
          "GET /herd/exec HTTP/1.1\r\nSec-WebSocket-Protocol: dockherd, dockherd.token.K\r\n\r\n"),
      testing::EndsWith("Protocol: dockherd\r\nAuthorization: Bearer T\r\n\r\n"));
  RequestRewriter rewriter(rules);
  EXPECT_EQ(rewriter.feed("GET /open HTTP/1.1\r\n\r\n"), "");
  EXPECT_THAT(rewriter.response(), testing::HasSubstr("Location: /ui/#/?token=K\r\n"));
}

}  // namespace
}  // namespace dockherd::cli
