// Writes the lines of the log without blocking. Must not know loggers.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <string>
#include <string_view>

namespace dockherd {

/// Tries again to write the lines that the log's reader had no room for. The next line does so,
/// too. The program never waits for the reader (base/log).
void write_held_log();
/// Waits a moment until they are written. For the end of the program.
void finish_log();

/// The most that is held for a slow reader.
inline constexpr std::size_t most_held_log_bytes = 256u << 10;

/// Writes lines to a descriptor without ever waiting for its reader. A line is written at
/// once if there is room. If not, the latest lines are held, up to a limit, and written before the
/// next line. A line in the log says how many older ones were dropped.
/// The descriptor may be redirected to another file meanwhile, and is not closed.
class LogOutput {
 public:
  /// A line that says how many are missing.
  using SayMissing = std::function<std::string(std::size_t missing)>;

  LogOutput(int descriptor, SayMissing say_missing, std::size_t most_held = most_held_log_bytes);
  ~LogOutput();
  LogOutput(const LogOutput&) = delete;
  LogOutput& operator=(const LogOutput&) = delete;

  /// `line` includes its line break.
  void write(std::string_view line);
  /// Tries again to write the held lines.
  void write_held();
  /// The same until all are written, but for at most `longest`. For the end of the program.
  void finish(std::chrono::milliseconds longest);
  std::size_t held_bytes() const { return held_bytes_; }

 private:
  struct Line {
    std::string text;
    std::size_t stands_for = 1;  // Itself, and the lines that it says are missing.
  };

  void look_at_descriptor();
  void forget_opened();
  void say_what_is_missing();
  void drop_oldest();
  ssize_t write_some(std::string_view text) const;

  const int descriptor_;
  const SayMissing say_missing_;
  const std::size_t most_held_;
  std::deque<Line> held_;
  std::size_t held_bytes_ = 0;
  std::size_t begun_ = 0;  // Bytes of the first held line that are written.
  std::size_t missing_ = 0;

  enum class Kind { file, socket, stream };
  Kind kind_ = Kind::file;
  dev_t device_ = 0;  // These two say which file the descriptor stood for.
  ino_t inode_ = 0;
  int opened_ = -1;  // The same stream, opened again so that writing to it does not wait.
};

}  // namespace dockherd
