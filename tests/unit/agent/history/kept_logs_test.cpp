#include "agent/history/kept_logs.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "base/event_time.hpp"
#include "engine_api/swarm/log_lines.hpp"
#include "tests/unit/agent/history/history_file.hpp"

namespace dockherd::agent {
namespace {

using docker_client::Output;
using testing::ElementsAre;

/// 2026-01-01 00:00:00.
constexpr std::int64_t new_year = 1'767'225'600;

std::string stamped(int second, const std::string& text) {
  return fmt::format("2026-01-01T00:00:{:02}.000000000Z {}\n", second, text);
}

std::string log_frame(int second, const std::string& text, Output output = Output::output) {
  return engine_api::output_frame(output, stamped(second, text));
}

class KeptLogFile : public HistoryFile {
 protected:
  void keep(const std::string& container, const std::string& answer,
            const std::string& service = "web") {
    LogTail tail;
    for (std::size_t at = 0; at < answer.size(); at += 37) tail.take(answer.substr(at, 37));
    model::KeptLog log;
    log.container = container;
    log.service = log.key = service;
    log.has_terminal = tail.has_terminal();
    ASSERT_TRUE(append_log(file, log, tail.finish()));
  }
  std::string read(const std::string& container, const LogSelection& selection = {}) {
    std::string frames;
    std::int64_t from = 0;
    do {
      const auto lines = read_log(file, container, selection, from).value();
      frames += lines.frames;
      from = lines.next;
    } while (from != 0);
    return frames;
  }
  std::vector<std::string> containers(const KeptLogFilter& filter = {}) {
    std::vector<std::string> ids;
    for (const auto logs = list_logs(file, filter); const auto& log : logs.value())
      ids.push_back(log.container);
    return ids;
  }
};

TEST_F(KeptLogFile, has_both_parts_of_a_log_and_selects_lines_as_a_daemon_does) {
  const std::string one = log_frame(1, std::string("a\0\xff", 3)),
                    two = log_frame(2, "b", Output::error), three = log_frame(3, "c");
  keep("c1", one + two);
  EXPECT_EQ(last_kept_line(file, "c1").value(), (new_year + 2) * nanos_per_second);
  keep("c1", three);
  const auto selected = [this](const engine_api::Query& query) {
    return read("c1", log_selection_in(query));
  };
  EXPECT_EQ(read("c1"), one + two + three);
  EXPECT_EQ(selected({{"stderr", "1"}, {"tail", "all"}}), two);
  EXPECT_EQ(selected({{"stdout", "1"}, {"stderr", "1"}, {"tail", "2"}}), two + three);
  EXPECT_EQ(selected({{"stdout", "1"}, {"since", std::to_string(new_year + 2)}}), three);
  EXPECT_EQ(selected({{"stdout", "1"}, {"until", std::to_string(new_year + 2)}}), one);
  const model::KeptLog log = list_logs(file, {}).value().at(0);
  EXPECT_EQ(std::pair(log.started, log.ended), std::pair(new_year + 1, new_year + 3));
  EXPECT_EQ(read("unknown"), "");
}

TEST_F(KeptLogFile, puts_a_terminal_s_lines_into_frames) {
  keep("c1", stamped(1, "a\r") + "2026-01-01T00:00:02.000000000Z prompt");
  EXPECT_EQ(read("c1"),
            log_frame(1, "a\r") +
                engine_api::output_frame(Output::output, "2026-01-01T00:00:02.000000000Z prompt"));
  EXPECT_TRUE(list_logs(file, {}).value().at(0).has_terminal);
}

TEST_F(KeptLogFile, keeps_the_end_of_a_long_log) {
  std::string answer;
  for (int line = 0; line < 600; ++line)
    answer += log_frame(1, std::to_string(line) + std::string(10'000, 'x'));
  keep("c1", answer);
  const std::string kept = read("c1");
  EXPECT_TRUE(answer.ends_with(kept));
  EXPECT_GE(kept.size(), LogTail::max_bytes);
  EXPECT_LT(kept.size(), LogTail::max_bytes + 2 * LogTail::piece_bytes);
}

TEST_F(KeptLogFile, takes_room_from_the_largest_service_and_drops_old_logs) {
  keep("db", log_frame(1, "quiet"), "db");
  for (int number = 2; number < 6; ++number)
    keep("web" + std::to_string(number), log_frame(number, "chatty"));
  LogLimits limits;
  limits.bytes = 7'000;
  ASSERT_TRUE(trim_logs(file, new_year, limits));
  EXPECT_THAT(containers(), ElementsAre("web5", "web4", "db"));
  KeptLogFilter of_db;
  of_db.key = "db";
  EXPECT_THAT(containers(of_db), ElementsAre("db"));
  ASSERT_TRUE(trim_logs(file, new_year + limits.seconds + 5, limits));
  EXPECT_THAT(containers(), ElementsAre("web5"));
  EXPECT_EQ(file.value_of("SELECT count(*) FROM log_pieces").value(), "1");
}

TEST(KeptLogChoice, has_the_last_ones_of_each_slot) {
  std::vector<model::KeptLog> logs;
  for (const int slot : {1, 1, 2, 1}) {
    logs.emplace_back().slot = slot;
    logs.back().ended = std::ssize(logs);
  }
  keep_last_of_each_slot(logs, 2);
  const auto ended = [](int number) { return testing::Field(&model::KeptLog::ended, number); };
  EXPECT_THAT(logs, ElementsAre(ended(2), ended(3), ended(4)));
}

}  // namespace
}  // namespace dockherd::agent
