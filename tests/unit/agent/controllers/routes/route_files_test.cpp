#include "agent/controllers/routes/route_files.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace dockherd::agent {
namespace {

TEST(RouteFiles, logins_are_lines_and_errors_do_not_quote_them) {
  EXPECT_THAT(read_logins("# staff\r\nann:a:b\r\n\r\nbob:c").value(),
              testing::ElementsAre("ann:a:b", "bob:c"));
  for (const char* text : {"", "hush", "hush:", ":hush", "ann:$2y$hush"})
    EXPECT_THAT(read_logins(text).error().message, testing::Not(testing::HasSubstr("hush")));
}

TEST(RouteFiles, an_operators_page_covers_no_name_of_another_user) {
  const RouteViews routes{
      {"a.org/shop/", {"", {}}}, {"*.b.org/", {"bob", {}}}, {"ann.b.org/", {"ann", {}}}};
  for (const char* route : {"a.org/", "a.org/other/", "x.b.org/", "/path/"}) {
    EXPECT_FALSE(may_show_page(routes, "ann", route)) << route;
    EXPECT_TRUE(may_show_page(routes, "", route)) << route;
  }
  EXPECT_TRUE(may_show_page(routes, "ann", "ann.b.org/"));
}

}  // namespace
}  // namespace dockherd::agent
