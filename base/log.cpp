#include "base/log.hpp"

#include <spdlog/pattern_formatter.h>
#include <spdlog/sinks/base_sink.h>
#include <spdlog/sinks/null_sink.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <nlohmann/json.hpp>

#include "base/log_line.hpp"
#include "base/log_output.hpp"

namespace dockherd {

namespace {

/// The members of a JSON line that come from the line's text: "message", and one for each pair.
/// Numbers are strings, too, because log collectors want one type for each member.
class JsonMembersFlag final : public spdlog::custom_flag_formatter {
 public:
  void format(const spdlog::details::log_msg& message, const std::tm&,
              spdlog::memory_buf_t& out) override {
    const LogLine line = split_log_line({message.payload.data(), message.payload.size()});
    nlohmann::ordered_json members{{"message", line.message}};
    for (const auto& [key, value] : line.members) members[std::string(key)] = value;
    const std::string text = members.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
    out.append(text.data() + 1, text.data() + text.size() - 1);  // Without its braces.
  }
  std::unique_ptr<spdlog::custom_flag_formatter> clone() const override {
    return std::make_unique<JsonMembersFlag>();
  }
};

/// "<4>": systemd's journal reads the line's priority from it, and does not show it.
class PriorityFlag final : public spdlog::custom_flag_formatter {
 public:
  void format(const spdlog::details::log_msg& message, const std::tm&,
              spdlog::memory_buf_t& out) override {
    const std::string_view priority = priority_of(message.level);
    out.append(priority.data(), priority.data() + priority.size());
  }
  std::unique_ptr<spdlog::custom_flag_formatter> clone() const override {
    return std::make_unique<PriorityFlag>();
  }

 private:
  static std::string_view priority_of(spdlog::level::level_enum level) {
    if (level >= spdlog::level::err) return "<3>";
    if (level == spdlog::level::warn) return "<4>";
    return level == spdlog::level::info ? "<6>" : "<7>";
  }
};

/// systemd names the journal's file in JOURNAL_STREAM. Standard error may have been redirected
/// since.
bool goes_to_journal() {
  const char* stream = std::getenv("JOURNAL_STREAM");
  struct stat found{};
  if (stream == nullptr || ::fstat(STDERR_FILENO, &found) != 0) return false;
  return std::to_string(found.st_dev) + ":" + std::to_string(found.st_ino) == stream;
}

/// Writes to standard error. spdlog's own sink would block the agent's only thread while nobody
/// reads.
class ErrorOutputSink final : public spdlog::sinks::base_sink<spdlog::details::null_mutex> {
 public:
  void finish() { output_.finish(std::chrono::seconds(1)); }

 private:
  void sink_it_(const spdlog::details::log_msg& message) override {
    output_.write(formatted(message));
  }
  void flush_() override { output_.write_held(); }

  std::string formatted(const spdlog::details::log_msg& message) {
    spdlog::memory_buf_t text;
    formatter_->format(message, text);
    return fmt::to_string(text);
  }
  std::string missing_line(std::size_t missing) {
    const std::string text =
        "lines dropped, because the log was not read in time lines=" + std::to_string(missing);
    return formatted({"log", spdlog::level::warn, text});
  }

  LogOutput output_{STDERR_FILENO, [this](std::size_t missing) { return missing_line(missing); }};
};

struct LogState {
  std::shared_ptr<ErrorOutputSink> sink = std::make_shared<ErrorOutputSink>();
  spdlog::level::level_enum level = spdlog::level::info;
  std::vector<Logger> loggers;
};

LogState& state() {
  static LogState instance;
  return instance;
}

}  // namespace

Result<void> configure_logging(const LogSettings& settings) {
  const auto level = spdlog::level::from_str(settings.level);
  if (level == spdlog::level::off && settings.level != "off") {
    return Error(errc::bad_config, "unknown log level '" + settings.level +
                                       "', expected trace, debug, info, warn, error or off");
  }
  auto formatter = std::make_unique<spdlog::pattern_formatter>();
  formatter->add_flag<JsonMembersFlag>('*').add_flag<PriorityFlag>('N');
  const bool is_journal = goes_to_journal();
  const std::string priority = is_journal ? "%N" : "";
  if (settings.format == LogFormat::json) {
    formatter->set_pattern(priority +
                           R"({"time":"%Y-%m-%dT%H:%M:%S.%e%z","level":"%l","logger":"%n",%*})");
  } else {
    // The journal has times and levels of its own.
    formatter->set_pattern(is_journal ? priority + "%n: %v" : "%Y-%m-%d %H:%M:%S.%e %-5l %n: %v");
  }
  state().sink->set_formatter(std::move(formatter));
  state().level = level;
  for (const Logger& logger : state().loggers) logger->set_level(level);
  return {};
}

void write_held_log() {
  state().sink->flush();
}

void finish_log() {
  state().sink->finish();
}

Logger get_logger(std::string_view name) {
  for (const Logger& logger : state().loggers)
    if (logger->name() == name) return logger;
  auto logger = std::make_shared<spdlog::logger>(std::string(name), state().sink);
  logger->set_level(state().level);
  logger->flush_on(spdlog::level::warn);
  state().loggers.push_back(logger);
  return logger;
}

std::string loggable(std::string_view text, std::size_t most_bytes) {
  const auto plain = [](char c) { return c > ' ' && c <= '~' && c != '"' && c != '\\'; };
  if (!text.empty() && text.size() <= most_bytes && std::ranges::all_of(text, plain)) {
    return std::string(text);
  }
  const nlohmann::json cut(std::string(text.substr(0, most_bytes)));
  return cut.dump(-1, ' ', true, nlohmann::json::error_handler_t::replace) +
         (text.size() > most_bytes ? "..." : "");
}

Logger null_logger() {
  static const Logger logger =
      std::make_shared<spdlog::logger>("null", std::make_shared<spdlog::sinks::null_sink_st>());
  return logger;
}

}  // namespace dockherd
