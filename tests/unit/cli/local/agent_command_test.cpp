#include "cli/local/agent_command.hpp"

#include <gmock/gmock.h>

#include "tests/unit/cli/typed.hpp"

using namespace dockherd::cli;
using dockherd::config::AgentFlags;
using testing::HasSubstr;

namespace {

AgentFlags flags_of(const std::vector<std::string>& arguments) {
  const auto command = ready(arguments);
  const auto* agent = dynamic_cast<const AgentCommand*>(command.get());
  EXPECT_NE(agent, nullptr) << testing::PrintToString(arguments);
  return agent == nullptr ? AgentFlags() : agent->flags();
}

TEST(AgentCommand, alone_has_no_flags) {
  const AgentFlags flags = flags_of({"agent"});
  EXPECT_FALSE(flags.conf || flags.cluster || flags.hostname || flags.docker || flags.http ||
               flags.templates || flags.log_level);
  EXPECT_FALSE(flags.insecure);
  EXPECT_FALSE(flags.check);
}

TEST(AgentCommand, every_flag_is_read) {
  const AgentFlags flags =
      flags_of({"agent", "--conf", "a", "--cluster", "b", "--hostname", "c", "--docker", "d",
                "--http", "e", "--templates", "f", "--log-level", "g", "--insecure", "--check"});
  EXPECT_EQ(flags.conf, "a");
  EXPECT_EQ(flags.cluster, "b");
  EXPECT_EQ(flags.hostname, "c");
  EXPECT_EQ(flags.docker, "d");
  EXPECT_EQ(flags.http, "e");
  EXPECT_EQ(flags.templates, "f");
  EXPECT_EQ(flags.log_level, "g");
  EXPECT_TRUE(flags.insecure);
  EXPECT_TRUE(flags.check);
}

TEST(AgentCommand, a_file_may_be_given_in_each_of_the_three_spellings) {
  for (const auto& arguments : std::vector<std::vector<std::string>>{{"agent", "--conf", "x.json"},
                                                                     {"agent", "-conf", "x.json"},
                                                                     {"agent", "--conf=x.json"},
                                                                     {"agent", "-conf=x.json"}}) {
    EXPECT_EQ(flags_of(arguments).conf, "x.json") << testing::PrintToString(arguments);
  }
  EXPECT_EQ(flags_of({"agent", "-cluster", "c.yaml"}).cluster, "c.yaml");
  EXPECT_EQ(flags_of({"agent", "-conf", "a=b"}).conf, "a=b");
  const auto of_dockermod = flags_of({"agent", "-cluster", "-conf", "conf.json"});
  EXPECT_EQ(of_dockermod.conf, "conf.json");
  EXPECT_EQ(of_dockermod.cluster, std::nullopt);
}

TEST(AgentCommand, what_is_not_understood_is_named_with_what_is) {
  const struct {
    std::vector<std::string> arguments;
    std::string expected;
  } cases[] = {
      {{"agent", "--chekc"}, "did you mean \"--check\"?"},
      {{"agent", "--frob=1"}, "unknown option --frob, expected one of"},
      {{"agent", "-x"}, "unknown option -x"},
      {{"agent", "file"}, "unexpected argument \"file\""},
      {{"agent", "--conf"}, "--conf"},
      {{"agent", "-cluster"}, "--cluster"},
      {{"agent", "--conf", "a", "--conf", "b"}, "--conf"},
      {{"agent", "--check=perhaps"}, "perhaps"},
      {{"agent", ""}, "unexpected argument \"\""},
  };
  for (const auto& [arguments, expected] : cases) {
    const PrintAndExit print = printed(arguments);
    EXPECT_EQ(print.exit_code, 2) << testing::PrintToString(arguments);
    EXPECT_THAT(print.text, HasSubstr(expected));
    EXPECT_THAT(print.text, HasSubstr("dockherd agent --help"));
  }
}

}  // namespace
