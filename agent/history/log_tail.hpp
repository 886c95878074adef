// The end of a container's log, and the choice of lines from it. Pure.
#pragma once

#include <deque>
#include <limits>

#include "base/json_structs.hpp"
#include "docker_client/output_frames.hpp"

namespace dockherd::agent {

/// Consecutive lines. Each is one frame, and begins with its time.
struct LogPiece {
  std::string frames;
  std::int64_t lines = 0;
  std::int64_t first_nano = 0, last_nano = 0;
};

/// Reads the answer to a request for a log with timestamps=1, in whatever pieces it arrives.
class LogTail {
 public:
  static constexpr std::size_t max_bytes = 4u << 20, piece_bytes = 256u << 10;

  void take(std::string_view arrived);
  /// At the end of the answer. Older lines beyond max_bytes are left out.
  std::deque<LogPiece> finish();
  bool has_terminal() const { return has_terminal_.value_or(false); }

 private:
  void end_line(docker_client::Output output);

  std::optional<bool> has_terminal_;
  docker_client::OutputFrames frames_;
  std::string line_;
  std::deque<LogPiece> pieces_;
};

/// The options of a request for a log.
struct LogSelection {
  bool has_stdout = true, has_stderr = true;
  std::int64_t since_nano = 0, until_nano = std::numeric_limits<std::int64_t>::max();
  std::int64_t tail = -1;  ///< -1: all lines.
};
DOCKHERD_JSON_STRUCT(LogSelection, has_stdout, has_stderr, since_nano, until_nano, tail)

/// Leaves out the first `skipped` lines, and those that are not selected. Ignores `tail`.
std::string select_lines(std::string_view frames, const LogSelection& selection,
                         std::int64_t skipped);

}  // namespace dockherd::agent
