#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/work/compose_variables.hpp"

namespace dockherd::cli {

namespace {

TEST(ComposeVariables, are_replaced_as_in_a_shell) {
  std::set<std::string> unset;
  EXPECT_EQ(interpolate("$A.${A}|${E:-${A}}|${E-x}|${A:+y}|${N+y}|$$A $1 $(x) $N$",
                        {{"A", "a"}, {"E", ""}}, unset)
                .value(),
            "a.a|a||y||$A $1 $(x) $");
  EXPECT_THAT(unset, testing::ElementsAre("N"));
  for (const char* wrong : {"${A", "${}", "${A%b}", "${A:?set it}"})
    EXPECT_FALSE(interpolate(wrong, {}, unset)) << wrong;
}

TEST(ComposeVariables, are_read_from_files_with_quotes_and_comments) {
  std::set<std::string> unset;
  const auto read = read_env_file(
      "# a=b\r\nexport A = x#y # z\r\nB='$A\n#'\nC=\"$A\\n\\$A\" # z\nD\nE=", {{"D", "d"}}, unset);
  EXPECT_EQ(read.value(),
            (Variables{{"A", "x#y"}, {"B", "$A\n#"}, {"C", "x#y\n$A"}, {"D", "d"}, {"E", ""}}));
}

}  // namespace

}  // namespace dockherd::cli
