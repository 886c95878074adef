// Puts a host's name before each line of progress of its pull, load or import, so that the lines of
// several hosts can be mixed. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/limits.hpp"

namespace dockherd::engine_api {

/// The error with which a host's progress ended.
struct ProgressFailure {
  std::string message;  ///< In the daemon's words.
  std::string line;     ///< As the last line of the herd's answer: "h1: …".
};

/// {"status":…} as a line of progress.
std::string status_line(const std::string& status);

/// The names or ids in the lines "Loaded image: …" of a load's answer.
std::vector<std::string> loaded_images(std::string_view lines);

/// One for each host. Takes its bytes in any pieces and gives whole lines.
class ProgressRelabel {
 public:
  explicit ProgressRelabel(std::string hostname,
                           std::size_t longest_line = limits::docker_event_bytes);

  /// Returns the lines that are complete, reworded, each ended by CR LF as dockerd does. A line
  /// that is no JSON object becomes a status; for one that is too long, a status says so.
  std::string feed(std::string_view bytes);
  /// Returns what came after the last line end. No feed() may follow.
  std::string finish();

  /// The first error. feed() leaves its line out: a client stops reading at an error, but other
  /// hosts may still be at work. The caller puts it at the end.
  const std::optional<ProgressFailure>& failure() const { return failure_; }

  /// Lines that name what was created ("Loaded image: x", "sha256:…"), as they came. feed() leaves
  /// them out: SDKs look for them at the beginning of a line, so the caller writes them once for
  /// all hosts, without a host's name. Beyond `most_results` they are returned like other lines.
  const std::vector<std::string>& results() const { return results_; }

  static constexpr std::size_t most_results = 1000;

 private:
  std::string take_line(std::string_view line);
  std::string reword(std::string_view line);
  std::string reword_stream(std::string_view text);

  std::string hostname_;
  std::size_t longest_line_;
  std::string pending_;
  bool too_long_ = false;      ///< The current line is, and is dropped.
  bool at_line_start_ = true;  ///< In the text that "stream" members make together.
  std::optional<ProgressFailure> failure_;
  std::vector<std::string> results_;
};

}  // namespace dockherd::engine_api
