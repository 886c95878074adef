// Reads the log of one container on any host.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/containers/chosen_containers.hpp"
#include "cli/streams/log_entries.hpp"

namespace dockherd::cli {

struct LogQuery {
  bool follow = false;
  std::optional<std::int64_t> since_nano;
  std::string tail = "all";  ///< So many lines, or "all".
};

/// Reads a log through the herd. When the host that it comes through dies, it continues
/// through another one after the last line.
/// Lifecycle: step() after each HerdClient::turn(), until ended().
class LogStream {
 public:
  LogStream(HerdClient& herd, const ChosenContainer& container, const LogQuery& query);
  LogStream(const LogStream&) = delete;
  LogStream& operator=(const LogStream&) = delete;

  /// What has come since the last time.
  std::vector<LogEntry> step();

  /// Asks for what comes after the entries so far.
  const LogQuery& rest() const { return query_; }
  bool ended() const { return ended_; }
  /// Once ended(): the error, if the log ended too early.
  const std::optional<Error>& error() const { return error_; }

 private:
  using Clock = std::chrono::steady_clock;

  void begin();
  void check(const Result<HerdReply>& reply);
  void keep(std::vector<LogEntry> entries);
  std::string target() const;

  HerdClient& herd_;
  ChosenContainer container_;
  LogQuery query_;
  LogEntries entries_;
  std::vector<LogEntry> arrived_;
  std::unique_ptr<HerdTransfer> transfer_;  // None while it waits to begin again.
  std::optional<Clock::time_point> broken_since_;
  Clock::time_point begins_again_;
  std::optional<Error> error_;
  bool ended_ = false;
};

}  // namespace dockherd::cli
