#include "programs/net/programs.hpp"

#include <gtest/gtest.h>

namespace dockherd::net {
namespace {

TEST(RunProgram, gives_a_program_pipes_because_apparmor_denies_wg_other_files) {
  EXPECT_TRUE(run_program(
      {"sh", "-c", "test -p /dev/stdin && test -p /dev/stdout && test -p /dev/stderr"}));
  EXPECT_EQ(*run_program({"cat", "/dev/stdin"}, "key"), "key");
}

TEST(RunProgram, passes_more_than_a_pipe_holds) {
  const std::string text(900'000, 'x');
  EXPECT_TRUE(*run_program({"cat"}, text) == text);
  EXPECT_EQ(run_program({"sh", "-c", "printf unread; exit 1"}, text).error().message,
            "sh failed: unread");
}

TEST(RunProgram, names_a_missing_program) {
  EXPECT_EQ(run_program({"no-such-program"}).error().message, "no-such-program is not installed");
}

}  // namespace
}  // namespace dockherd::net
