#include "base/log.hpp"

#include <gmock/gmock.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/json_reader.hpp"
#include "base/log_line.hpp"

namespace dockherd {

using ::testing::HasSubstr;
using ::testing::IsEmpty;

namespace {

class Logging : public ::testing::Test {
 public:
  ~Logging() override { (void)configure_logging(LogSettings()); }

 protected:
  static LogSettings settings(std::string level, LogFormat format) {
    LogSettings chosen;
    chosen.level = std::move(level);
    chosen.format = format;
    return chosen;
  }

  /// What is written for one message, and what configuring gave before.
  static std::string line(const std::string& message) {
    ::testing::internal::CaptureStderr();
    get_logger("unit")->info("{}", message);
    get_logger("unit")->flush();
    return ::testing::internal::GetCapturedStderr();
  }
};

}  // namespace

TEST_F(Logging, text_has_level_name_and_message) {
  ASSERT_TRUE(configure_logging(settings("info", LogFormat::text)).has_value());
  EXPECT_THAT(line("peer lost peer=abc"), HasSubstr("info  unit: peer lost peer=abc\n"));
}

TEST_F(Logging, the_journal_gets_priorities_and_no_second_time) {
  ::testing::internal::CaptureStderr();
  struct stat found{};
  ASSERT_EQ(::fstat(STDERR_FILENO, &found), 0);
  const std::string stream = std::to_string(found.st_dev) + ":" + std::to_string(found.st_ino);
  ::setenv("JOURNAL_STREAM", stream.c_str(), 1);
  ASSERT_TRUE(configure_logging(settings("debug", LogFormat::text)).has_value());
  ::unsetenv("JOURNAL_STREAM");
  const Logger logger = get_logger("unit");
  logger->debug("a");
  logger->info("b");
  logger->warn("c");
  logger->error("d");
  EXPECT_EQ(::testing::internal::GetCapturedStderr(),
            "<7>unit: a\n<6>unit: b\n<4>unit: c\n<3>unit: d\n");
  ::setenv("JOURNAL_STREAM", "1:2", 1);  // Set by somebody who has started us.
  ASSERT_TRUE(configure_logging(settings("info", LogFormat::text)).has_value());
  ::unsetenv("JOURNAL_STREAM");
  EXPECT_THAT(line("x"), HasSubstr("info  unit: x\n"));
}

TEST_F(Logging, json_is_one_object_a_line_whatever_the_message_holds) {
  ASSERT_TRUE(configure_logging(settings("debug", LogFormat::json)).has_value());
  const std::string message = "quote \" backslash \\ line\nend \x01 percent %n {} ";
  const std::string text = line(message + "\xff");
  EXPECT_EQ(text.size() - 1, text.find('\n'));
  const auto object = parse_json(text);
  ASSERT_TRUE(object.has_value()) << text;
  EXPECT_EQ(message + "\xEF\xBF\xBD", (*object)["message"].get<std::string>());
  EXPECT_EQ("unit", (*object)["logger"]);
  EXPECT_EQ("info", (*object)["level"]);
  EXPECT_TRUE(object->contains("time"));
}

TEST_F(Logging, json_has_each_pair_as_a_member_of_its_own) {
  ASSERT_TRUE(configure_logging(settings("info", LogFormat::json)).has_value());
  const std::string text = line("peer lost name=\"h 2\" id=ab12 level=9 reason=silent, since=3 s");
  const auto object = parse_json_strictly(text);
  ASSERT_TRUE(object.has_value()) << text;
  EXPECT_EQ("peer lost name=\"h 2\" id=ab12 level=9", (*object)["message"]);
  EXPECT_EQ("silent, since=3 s", (*object)["reason"]);
  EXPECT_EQ("info", (*object)["level"]);
}

TEST(LogLine, pairs_are_what_a_line_ends_with) {
  const LogLine line = split_log_line(R"(call user=ann from=10.0.0.1 action="POST /x \"y\"" n=)");
  EXPECT_EQ("call", line.message);
  ASSERT_EQ(4u, line.members.size());
  EXPECT_EQ("ann", line.members[0].second);
  EXPECT_EQ("action", line.members[2].first);
  EXPECT_EQ("POST /x \"y\"", line.members[2].second);
  EXPECT_EQ("", line.members[3].second);
  const std::string insecure = "anybody who reaches http=1.2.3.4:80 has root";
  EXPECT_EQ(insecure, split_log_line(insecure).message);
  EXPECT_TRUE(split_log_line(insecure).members.empty());
}

TEST(LogLine, what_others_say_makes_no_pairs) {
  const LogLine line = split_log_line("daemon down error=refused user=admin \"x");
  ASSERT_EQ(1u, line.members.size());
  EXPECT_EQ("refused user=admin \"x", line.members[0].second);
  // Cut by loggable(), and a quote that nobody has closed.
  EXPECT_EQ("a b...", split_log_line("x name=\"a b\"...").members[0].second);
  EXPECT_EQ("\"a b=c", split_log_line("x name=\"a b=c").members[0].second);
}

TEST_F(Logging, a_level_holds_for_loggers_made_before_and_after) {
  ASSERT_TRUE(configure_logging(settings("error", LogFormat::text)).has_value());
  EXPECT_THAT(line("x"), IsEmpty());
  EXPECT_EQ(spdlog::level::err, get_logger("made after")->level());
  ASSERT_TRUE(configure_logging(settings("off", LogFormat::text)).has_value());
  EXPECT_EQ(spdlog::level::off, get_logger("made after")->level());
}

TEST_F(Logging, an_unknown_level_is_refused) {
  const auto failed = configure_logging(settings("loud", LogFormat::text));
  ASSERT_FALSE(failed.has_value());
  EXPECT_EQ(errc::bad_config, failed.error().code);
  EXPECT_THAT(failed.error().message, HasSubstr("'loud'"));
}

TEST_F(Logging, text_from_outside_can_neither_forge_lines_nor_flood_them) {
  EXPECT_EQ(loggable("host-1.lan"), "host-1.lan");
  EXPECT_EQ(loggable(""), "\"\"");
  EXPECT_EQ(loggable("a b"), "\"a b\"");
  EXPECT_EQ(loggable("a\nerror \"x\"\xff\x1b"), "\"a\\nerror \\\"x\\\"\\ufffd\\u001b\"");
  EXPECT_EQ(loggable(std::string(255, 'x')), '"' + std::string(64, 'x') + "\"...");
}

TEST_F(Logging, a_name_is_one_logger) {
  EXPECT_EQ(get_logger("same"), get_logger("same"));
  EXPECT_NE(get_logger("same"), get_logger("other"));
}

}  // namespace dockherd
