#include "herd_api/web_files.hpp"

#include <gtest/gtest.h>

#include "tests/unit/herd_api/herd_api_on_loopback.hpp"

namespace dockherd::herd_api {
namespace {

constexpr WebFile page_files[] = {
    {"assets/index-4fe2a1b7.js", "let a = 1;", "packed script", "5c71"},
    {"assets/sign-0a1b2c3d.woff2", "a font", "", "f047"},
    {"index.html", "<html>", "packed page", "1d3a"},
};

std::string header_of(const WebAnswer& answer, std::string_view name) {
  for (const auto& [key, value] : answer.headers) {
    if (key == name) return value;
  }
  return {};
}

WebAnswer ask_for(std::string_view path, std::string_view encodings = "",
                  std::string_view known = "") {
  return find_web_file(page_files, WebRequest{path, encodings, known});
}

TEST(WebFiles, the_page_itself_is_asked_for_again_and_its_assets_are_kept) {
  const WebAnswer page = ask_for("/ui/");
  EXPECT_EQ(page.status, 200);
  EXPECT_EQ(page.body, "<html>");
  EXPECT_EQ(header_of(page, "Content-Type"), "text/html; charset=utf-8");
  EXPECT_EQ(header_of(page, "Cache-Control"), "no-cache");
  const WebAnswer script = ask_for("/ui/assets/index-4fe2a1b7.js");
  EXPECT_EQ(script.body, "let a = 1;");
  EXPECT_EQ(header_of(script, "Content-Type"), "text/javascript; charset=utf-8");
  EXPECT_EQ(header_of(script, "Cache-Control"), "public, max-age=31536000, immutable");
}

TEST(WebFiles, are_packed_for_clients_that_take_it) {
  for (const char* taken : {"gzip", "br, GZIP;q=0.5", "deflate, gzip;q=1.0"}) {
    const WebAnswer answer = ask_for("/ui/index.html", taken);
    EXPECT_EQ(answer.body, "packed page") << taken;
    EXPECT_EQ(header_of(answer, "Content-Encoding"), "gzip") << taken;
  }
  for (const char* not_taken : {"", "br", "gzip;q=0", "gzip;q=0.000", "gzipped", ";;,\""}) {
    const WebAnswer answer = ask_for("/ui/index.html", not_taken);
    EXPECT_EQ(answer.body, "<html>") << not_taken;
    EXPECT_EQ(header_of(answer, "Content-Encoding"), "") << not_taken;
    EXPECT_EQ(header_of(answer, "Vary"), "Accept-Encoding");
  }
  EXPECT_EQ(ask_for("/ui/assets/sign-0a1b2c3d.woff2", "gzip").body, "a font");
}

TEST(WebFiles, that_a_browser_has_are_not_sent_again) {
  const std::string plain = header_of(ask_for("/ui/"), "ETag");
  const std::string packed = header_of(ask_for("/ui/", "gzip"), "ETag");
  EXPECT_EQ(plain, "\"1d3a\"");
  EXPECT_NE(plain, packed);
  const WebAnswer unchanged = ask_for("/ui/", "", "\"old\", W/" + plain);
  EXPECT_EQ(unchanged.status, 304);
  EXPECT_EQ(unchanged.body, "");
  EXPECT_EQ(header_of(unchanged, "ETag"), plain);
  EXPECT_EQ(ask_for("/ui/", "gzip", plain).status, 200);
  EXPECT_EQ(ask_for("/ui/", "gzip", packed).status, 304);
  EXPECT_EQ(ask_for("/ui/", "", "*").status, 304);
}

TEST(WebFiles, that_are_not_there_are_answered_for_people) {
  for (const char* path : {"/ui/nothing", "/ui/assets/", "/ui/../index.html", "/ui//"}) {
    const WebAnswer answer = ask_for(path);
    EXPECT_EQ(answer.status, 404) << path;
    EXPECT_EQ(header_of(answer, "Content-Type"), "text/html; charset=utf-8");
  }
}

TEST(WebFiles, an_agent_without_the_page_says_how_to_get_it) {
  const WebAnswer answer = find_web_file({}, WebRequest{"/ui/", "", ""});
  EXPECT_EQ(answer.status, 200);
  EXPECT_NE(answer.body.find("without its web UI"), answer.body.npos);
  EXPECT_EQ(header_of(answer, "Cache-Control"), "no-store");
}

TEST(WebFiles, let_no_script_of_others_run_and_no_page_of_others_around_them) {
  for (const WebAnswer& answer :
       {ask_for("/ui/"), ask_for("/ui/nothing"), find_web_file({}, WebRequest{"/ui/", "", ""})}) {
    const std::string policy = header_of(answer, "Content-Security-Policy");
    EXPECT_NE(policy.find("default-src 'none'; script-src 'self';"), policy.npos) << policy;
    EXPECT_NE(policy.find("frame-ancestors 'none'"), policy.npos) << policy;
    EXPECT_EQ(header_of(answer, "X-Content-Type-Options"), "nosniff");
    EXPECT_EQ(header_of(answer, "Referrer-Policy"), "no-referrer");
  }
}

using WebPage = HerdApiOnLoopback;

TEST_F(WebPage, is_served_under_ui_and_found_without_the_slash) {
  web_files = page_files;
  start();
  const std::string moved = get("/ui");
  EXPECT_TRUE(moved.starts_with("HTTP/1.1 308 ")) << moved;
  EXPECT_NE(moved.find("\r\nLocation: ui/\r\n"), moved.npos) << moved;
  const std::string page = get("/ui/?node=h2");
  EXPECT_TRUE(page.starts_with("HTTP/1.1 200 ")) << page;
  EXPECT_TRUE(page.ends_with("\r\n\r\n<html>")) << page;
  const std::string head = get("/ui/", "HEAD");
  EXPECT_NE(head.find("\r\nContent-Length: 6\r\n"), head.npos) << head;
  EXPECT_TRUE(head.ends_with("\r\n\r\n")) << head;
}

}  // namespace
}  // namespace dockherd::herd_api
