// A container's log as its daemon sends it, with the time of each line. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "docker_client/output_frames.hpp"

namespace dockherd::cli {

struct LogEntry {
  std::int64_t nano = 0;  ///< Since 1970; 0 when the daemon did not say.
  docker_client::Output of = docker_client::Output::output;
  std::string stamp;  ///< The time as the daemon wrote it.
  std::string text;   ///< A line with its newline. The last one may lack it, and so do parts of a
                      ///< line of more than 1 MiB.
};

/// Makes entries from the answer to Docker's logs call with timestamps=1, in whatever
/// pieces it arrives. The daemon splits lines of more than 16 KiB and puts a time before each part;
/// here they are joined again. The log of a container with a terminal has no frames, so there these
/// times stay in the line.
class LogEntries {
 public:
  /// `framed`: the container has no terminal.
  explicit LogEntries(bool framed) : framed_(framed) {}

  std::vector<LogEntry> take(std::string_view arrived);
  /// What is left when nothing more comes.
  std::vector<LogEntry> end();

 private:
  struct Line {
    LogEntry entry;
    bool stamped = false;  ///< The time is complete.
    std::string stamp;     ///< The part of the time that has arrived.
  };

  void add(Line& line, std::string_view bytes, std::vector<LogEntry>& done);
  static void finish(Line& line, std::vector<LogEntry>& done);

  bool framed_;
  docker_client::OutputFrames frames_;
  std::array<Line, 4> lines_;  ///< By docker_client::Output.
};

}  // namespace dockherd::cli
