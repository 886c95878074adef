// Named loggers. A line is a message, then key=value pairs. Never log secrets.
// error: a person must act. warn: a problem that the program handled. info: members, start, stop,
// containers. debug: per message.
#pragma once

#include <spdlog/logger.h>

#include <memory>
#include <string>
#include <string_view>

#include "base/error.hpp"

namespace dockherd {

using Logger = std::shared_ptr<spdlog::logger>;

enum class LogFormat { text, json };

struct LogSettings {
  std::string level = "info";  ///< trace, debug, info, warn, error or off.
  LogFormat format = LogFormat::text;
};

/// Sets level and format of all loggers, present and future. Lines go to standard error; where that
/// is systemd's journal they have its priority in place of time and level.
/// Fails on an unknown level.
Result<void> configure_logging(const LogSettings& settings);

/// The logger of that name (one per folder: "bus", "http_api"); made at the first call.
Logger get_logger(std::string_view name);

/// Makes text from outside safe for a log line: quoted and escaped unless it is plain, and cut
/// after `most_bytes`.
std::string loggable(std::string_view text, std::size_t most_bytes = 64);

/// A logger that drops everything, for tests.
Logger null_logger();

}  // namespace dockherd
