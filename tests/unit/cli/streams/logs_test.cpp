#include <gmock/gmock.h>

#include "cli/output/time_text.hpp"
#include "cli/streams/container_output.hpp"
#include "cli/streams/log_entries.hpp"
#include "cli/streams/log_order.hpp"

using namespace dockherd;
using namespace dockherd::cli;
using namespace std::chrono_literals;
using docker_client::Output;
using testing::ElementsAre;
using testing::HasSubstr;

namespace {

constexpr std::int64_t second = 1'000'000'000;

std::string frame_of(char output, const std::string& bytes) {
  return std::string{output,
                     0,
                     0,
                     0,
                     0,
                     0,
                     static_cast<char>(bytes.size() >> 8),
                     static_cast<char>(bytes.size())} +
         bytes;
}

/// "o1 hello\n": of which output, when, what.
std::vector<std::string> shown_entries(const std::vector<LogEntry>& entries) {
  std::vector<std::string> shown;
  shown.reserve(entries.size());
  for (const LogEntry& entry : entries) {
    shown.push_back((entry.of == Output::error ? "e" : "o") + std::to_string(entry.nano / second) +
                    " " + entry.text);
  }
  return shown;
}

std::vector<std::string> read_cut(bool framed, const std::string& log, std::size_t piece) {
  LogEntries entries(framed);
  std::vector<std::string> shown;
  const auto add = [&shown](const std::vector<LogEntry>& some) {
    for (const std::string& each : shown_entries(some)) shown.push_back(each);
  };
  for (std::size_t at = 0; at < log.size(); at += piece) add(entries.take(log.substr(at, piece)));
  add(entries.end());
  return shown;
}

TEST(Moment, is_read_as_docker_s_users_write_it) {
  const std::int64_t now = 1'000'000 * second;
  EXPECT_EQ(*read_moment("--since", "10m", now), now - 600 * second);
  EXPECT_EQ(*read_moment("--since", "1h30m", now), now - 5400 * second);
  EXPECT_EQ(*read_moment("--since", "1764016455.5", now), 1'764'016'455 * second + second / 2);
  EXPECT_EQ(*read_moment("--since", "1970-01-02T01:00:00.25+01:00", now),
            86400 * second + second / 4);
  EXPECT_EQ(read_timestamp("1970-01-01T00:01Z"), 60 * second);
  EXPECT_TRUE(read_timestamp("2026-11-21"));
  for (const char* odd : {"", "10x", "m", "2026-11-21T", "2026-11-21T09:30+1", "yesterday",
                          "1970-01-01T00:01:00.Z", "99999999999999999999s"}) {
    EXPECT_FALSE(read_moment("--since", odd, now)) << odd;
  }
  EXPECT_THAT(read_moment("--until", "soon", now).error().message, HasSubstr("--until must be"));
  EXPECT_EQ(read_timestamp(local_time_text(now + second / 4)), now + second / 4);
}

TEST(LogEntries, are_the_same_however_the_log_is_cut) {
  const std::string log = frame_of(1, "1970-01-01T00:00:01.000000000Z one\n") +
                          frame_of(2, "1970-01-01T00:00:02.000000000Z bad\n") +
                          frame_of(1, "1970-01-01T00:00:03.000000000Z \n") +
                          frame_of(1, "1970-01-01T00:00:04.000000000Z a long ") +
                          frame_of(1, "1970-01-01T00:00:05.000000000Z line\n") +
                          frame_of(1, "1970-01-01T00:00:06.000000000Z > ");
  for (const std::size_t piece : {1, 7, 1000}) {
    EXPECT_THAT(read_cut(true, log, piece),
                ElementsAre("o1 one\n", "e2 bad\n", "o3 \n", "o4 a long line\n", "o6 > "));
  }
}

TEST(LogEntries, of_a_terminal_have_no_frames) {
  const std::string log =
      "1970-01-01T00:00:01.000000000Z one two\r\n1970-01-01T00:00:02.000000000Z $ ";
  for (const std::size_t piece : {1, 1000}) {
    EXPECT_THAT(read_cut(false, log, piece), ElementsAre("o1 one two\r\n", "o2 $ "));
  }
  EXPECT_THAT(read_cut(false, "no time here\n", 5), ElementsAre("o0 no time here\n"));
}

LogEntry entry_at(std::int64_t seconds) {
  LogEntry entry;
  entry.nano = seconds * second;
  entry.text = std::to_string(seconds) + "\n";
  return entry;
}

std::vector<std::string> placed_texts(LogOrder& order, LogOrder::Time now = {}) {
  std::vector<std::string> texts;
  for (const auto& placed : order.take(now)) {
    texts.push_back(std::to_string(placed.container) + ":" + placed.entry.text);
  }
  return texts;
}

TEST(LogOrder, puts_the_lines_of_all_containers_in_order) {
  LogOrder order(2, std::nullopt);
  order.add(0, {entry_at(1), entry_at(4)}, {});
  EXPECT_THAT(placed_texts(order), ElementsAre());  // The other may have something older.
  order.add(1, {entry_at(2), entry_at(3)}, {});
  EXPECT_THAT(placed_texts(order), ElementsAre("0:1\n", "1:2\n", "1:3\n"));
  EXPECT_TRUE(order.holds());
  order.end(1);
  EXPECT_THAT(placed_texts(order), ElementsAre("0:4\n"));
  EXPECT_FALSE(order.holds());
}

TEST(LogOrder, does_not_wait_for_a_quiet_container_for_ever) {
  LogOrder order(2, 200ms);
  const LogOrder::Time start{};
  order.add(0, {entry_at(5)}, start);
  EXPECT_THAT(placed_texts(order, start + 199ms), ElementsAre());
  order.add(1, {entry_at(3)}, start + 199ms);
  EXPECT_THAT(placed_texts(order, start + 199ms), ElementsAre("1:3\n"));
  EXPECT_THAT(placed_texts(order, start + 200ms), ElementsAre("0:5\n"));
}

TEST(NamedLines, begin_with_the_container_s_name) {
  const NamedLines plain({"web-1", "db"}, false);
  EXPECT_EQ(plain.of(0, "a\nb"), "web-1 | a\nweb-1 | b\n");
  EXPECT_EQ(plain.of(1, "\n"), "db    | \n");
  EXPECT_THAT(NamedLines({"a\x1b[2J"}, true).of(0, "x"), HasSubstr("ma\\x1b[2J | \x1b[0mx\n"));
}

}  // namespace
