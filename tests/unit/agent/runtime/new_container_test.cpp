// A client creates a container at one agent, and at once names it at another.
#include <gtest/gtest.h>

#include "tests/unit/agent/small_herd.hpp"

namespace dockherd::agent {
namespace {

TEST(NewContainer, is_found_by_name_while_its_notice_is_on_the_way) {
  SmallHerd herd(2);
  herd.network().delay(2, std::chrono::milliseconds(150));
  herd.run(1, "web");
  const json stop{{"action", "stop-container"}, {"id", "web"}};
  EXPECT_EQ(herd.ask(2, stop).status, 200);
  EXPECT_EQ(herd.calls(1, "POST", "/stop").size(), 1u);
}

}  // namespace
}  // namespace dockherd::agent
