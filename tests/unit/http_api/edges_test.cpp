#include <gtest/gtest.h>

#include "http/listen_address.hpp"
#include "http_api/browser_guard.hpp"

namespace dockherd::http_api {

TEST(ListenAddress, takes_ipv4_ipv6_and_short_forms) {
  const std::pair<const char*, const char*> good[] = {{"127.0.0.1:8080", "127.0.0.1:8080"},
                                                      {"[::1]:80", "[::1]:80"},
                                                      {"localhost:1", "127.0.0.1:1"},
                                                      {"*:0", "0.0.0.0:0"},
                                                      {"[::]:65535", "[::]:65535"}};
  for (const auto& [text, shown] : good) {
    const auto endpoint = http::parse_listen_address(text);
    ASSERT_TRUE(endpoint.has_value()) << text;
    EXPECT_EQ(shown, http::format_address(*endpoint));
  }
}

TEST(ListenAddress, names_what_it_cannot_read) {
  for (const char* text :
       {"", ":", "8080", ":8080", "127.0.0.1", "127.0.0.1:", "127.0.0.1:65536", "127.0.0.1:-1",
        "127.0.0.1:80x", "::1:80", "[127.0.0.1]:80", "example.org:80", "[]:80", "127.0.0.1: 80"}) {
    const auto endpoint = http::parse_listen_address(text);
    ASSERT_FALSE(endpoint.has_value()) << text;
    EXPECT_EQ(errc::bad_config, endpoint.error().code);
    EXPECT_NE(std::string::npos, endpoint.error().message.find("\"" + std::string(text) + "\""));
  }
}

TEST(BrowserGuard, a_program_sends_no_origin) {
  for (const Callers callers : {Callers::known, Callers::anybody}) {
    EXPECT_EQ(Origin::trusted, check_origin("", "anything", callers));
  }
}

TEST(BrowserGuard, a_page_of_this_agent_may) {
  for (const Callers callers : {Callers::known, Callers::anybody}) {
    EXPECT_EQ(Origin::trusted, check_origin("http://127.0.0.1:8080", "127.0.0.1:8080", callers));
    EXPECT_EQ(Origin::trusted, check_origin("http://localhost:8080", "localhost:8080", callers));
    EXPECT_EQ(Origin::trusted, check_origin("http://[::1]:8080", "[::1]:8080", callers));
  }
}

TEST(BrowserGuard, a_page_of_another_origin_may_not) {
  for (const Callers callers : {Callers::known, Callers::anybody}) {
    EXPECT_EQ(Origin::another, check_origin("https://evil.example", "127.0.0.1:8080", callers));
    EXPECT_EQ(Origin::another, check_origin("http://127.0.0.1:9090", "127.0.0.1:8080", callers));
    EXPECT_EQ(Origin::another, check_origin("http://evil.example", "herd.example", callers));
    EXPECT_EQ(Origin::another, check_origin("null", "127.0.0.1:8080", callers));
    EXPECT_EQ(Origin::another, check_origin("http://", "", callers));
  }
}

TEST(BrowserGuard, a_name_may_have_been_made_to_resolve_to_loopback_unless_callers_are_known) {
  constexpr std::string_view page = "http://herd.example:8080";
  EXPECT_EQ(Origin::by_any_name, check_origin(page, "herd.example:8080", Callers::anybody));
  EXPECT_EQ(Origin::by_any_name, check_origin("http://[", "[", Callers::anybody));
  EXPECT_EQ(Origin::trusted, check_origin(page, "herd.example:8080", Callers::known));
}

}  // namespace dockherd::http_api
