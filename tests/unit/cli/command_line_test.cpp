#include "cli/command_line.hpp"

#include <gmock/gmock.h>

#include "base/version.hpp"
#include "cli/output/time_text.hpp"
#include "tests/unit/cli/typed.hpp"

using namespace dockherd::cli;
using testing::HasSubstr;

namespace {

TEST(CommandLine, help_and_version_end_well) {
  for (const auto& arguments : std::vector<std::vector<std::string>>{
           {}, {"--help"}, {"-h"}, {"-help"}, {"agent", "--help"}, {"agent", "-h"}}) {
    const PrintAndExit print = printed(arguments);
    EXPECT_EQ(print.exit_code, 0) << testing::PrintToString(arguments);
    EXPECT_THAT(print.text, HasSubstr("Usage: dockherd"));
  }
  EXPECT_THAT(printed({"agent", "--help"}).text, HasSubstr("--cluster FILE"));
  for (const auto& arguments : std::vector<std::vector<std::string>>{
           {"--version"}, {"-version"}, {"agent", "--version"}, {"agent", "-version"}}) {
    EXPECT_EQ(printed(arguments).text, "dockherd " + dockherd::version() + "\n");
    EXPECT_EQ(printed(arguments).exit_code, 0);
  }
}

TEST(CommandLine, every_command_has_help_with_examples_and_is_in_the_overview) {
  const std::string overview = printed({}).text;
  for (const CommandEntry& entry : command_table()) {
    const std::string name(entry.name);
    const bool is_synonym = name == "register" || name == "unregister";
    EXPECT_EQ(!overview.contains("\n  " + name + " "), is_synonym) << name;
    const PrintAndExit help = printed({name, "--help"});
    EXPECT_EQ(help.exit_code, 0) << name;
    EXPECT_THAT(help.text, HasSubstr("Usage: dockherd " + name));
    const auto examples = help.text.find("\nExamples:\n  ");
    ASSERT_NE(examples, std::string::npos) << name;
    EXPECT_THAT(help.text.substr(examples), HasSubstr("dockherd " + name));
  }
}

TEST(CommandLine, the_overview_starts_with_a_dozen_common_commands) {
  const std::string overview = printed({"--help"}).text;
  const std::size_t heading = overview.find("\nCommon commands");
  ASSERT_LT(heading, overview.find("\n  ", overview.find("\n\n", overview.find("Usage:"))));
  const std::string common = overview.substr(heading, overview.find("\n\n", heading) - heading);
  EXPECT_EQ(std::ranges::count(common, '\n'), 1 + 12) << common;
  for (const std::string name : {"host", "up", "logs", "rollback", "doctor"})
    EXPECT_THAT(common, HasSubstr("\n  " + name + " "));
}

TEST(CommandLine, an_unknown_command_or_option_is_named_with_the_nearest) {
  const struct {
    std::vector<std::string> arguments;
    std::string expected;
  } cases[] = {
      {{"agnet"}, "unknown command \"agnet\", expected one of "},
      {{"agnet"}, "(did you mean \"agent\"?)"},
      {{"--frob"}, "unknown option --frob"},
      {{"--frob", "ps"}, "unknown option --frob"},
      {{"ps", "--al"}, "did you mean \"--all\"?"},
      {{"ps", "web"}, "unexpected argument \"web\""},
      {{"token", "add"}, "NAME"},
      {{"token", "list", "--usres"}, "did you mean \"--users\"?"},
      {{"token"}, "expected one of add, list, remove"},
      {{"token", "ad"}, "unknown command \"token ad\", expected one of add, list, remove (did"},
  };
  for (const auto& [arguments, expected] : cases) {
    const PrintAndExit print = printed(arguments);
    EXPECT_EQ(print.exit_code, 2) << testing::PrintToString(arguments);
    EXPECT_THAT(print.text, HasSubstr(expected));
    EXPECT_THAT(print.text, HasSubstr("--help"));
  }
}

TEST(CommandLine, no_message_is_the_parsers_own) {
  const std::pair<std::vector<std::string>, std::string> cases[] = {
      {{"drain"}, "HOST is missing"},
      {{"job", "rm"}, "JOB is missing"},
      {{"create", "-n"}, "--instances needs a value"},
      {{"logs", "--tail", "1", "--tail", "2", "web"}, "--tail may be given only once"},
      {{"scp", "file"}, "FILE must be given at least 2 times"},
      {{"stop", "--time", "5s", "web"}, "--time must be a number, got \"5s\""},
      {{"ps", "--last", "0"}, "--last must be a number from 1 to 10000, got \"0\""},
      {{"wait", "--for", "helthy", "web"},
       "--for is \"helthy\", expected one of running, healthy, exited (did you mean \"healthy\"?)"},
      {{"host", "upgrade", "--package", "/nonexistent"},
       "--package: there is no file /nonexistent"}};
  for (const auto& [arguments, expected] : cases) {
    EXPECT_THAT(printed(arguments).text, testing::StartsWith("dockherd: " + expected + "\n"));
  }
}

TEST(CommandLine, who_types_as_with_docker_is_helped) {
  EXPECT_EQ(printed({"help"}).text, printed({}).text);
  EXPECT_EQ(printed({"help", "token", "add"}).text, printed({"token", "add", "--help"}).text);
  EXPECT_EQ(printed({"-v"}).text, printed({"--version"}).text);
  EXPECT_NE(ready({"context", "list"}), nullptr);
  EXPECT_NE(ready({"stop", "--timeout", "1", "web"}), nullptr);
  const PrintAndExit stats = printed({"stats", "-a"});
  EXPECT_EQ(stats.exit_code, 2);
  EXPECT_THAT(stats.text, HasSubstr("docker stats …; or dockherd top\n"));
}

TEST(CommandLine, which_herd_may_stand_before_the_command_and_behind_it) {
  EXPECT_NE(ready({"-H", "a:8080", "ps", "-a"}), nullptr);
  EXPECT_NE(ready({"--context", "prod", "ps"}), nullptr);
  EXPECT_NE(ready({"ps", "-H", "a:8080"}), nullptr);
  EXPECT_THAT(printed({"-H", "a", "keygen"}).text, HasSubstr("unknown option -H"));
}

TEST(CommandLine, kill_takes_the_number_of_a_signal_as_for_processes) {
  ready({"kill", "-9", "web"});
  const PrintAndExit refused = printed({"kill", "-9", "--tim", "web"});
  EXPECT_THAT(refused.text, HasSubstr("unknown option --tim"));
}

TEST(CommandLine, a_timeout_may_be_a_duration) {
  EXPECT_NE(ready({"up", "--timeout", "25s"}), nullptr);
  EXPECT_NE(ready({"rollback", "--timeout", "1h30m"}), nullptr);
  EXPECT_NE(ready({"wait", "--timeout", "2m", "web"}), nullptr);
  EXPECT_THAT(printed({"up", "--timeout", "soon"}).text, HasSubstr("must be a number"));
  EXPECT_EQ(in_seconds("1m500ms"), "61");
  EXPECT_EQ(in_seconds("0.5"), "0.5");
}

TEST(CommandLine, a_number_that_is_none_is_shown_with_its_option) {
  const PrintAndExit refused = printed({"stop", "--time", "5s", "web"});
  EXPECT_EQ(refused.exit_code, exit_code::usage);
  EXPECT_THAT(refused.text, HasSubstr("--time must be a number, got \"5s\""));
  EXPECT_LT(printed({"ps", "-n", "0"}).text.size(), 200U);
}

TEST(CommandLine, help_is_named_for_the_command_of_a_command) {
  EXPECT_THAT(printed({"context", "create", "lab"}).text,
              HasSubstr("dockherd context create --help"));
}

}  // namespace
