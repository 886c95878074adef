#include "agent/history/log_tail.hpp"

#include "base/split.hpp"
#include "docker_client/docker_status.hpp"
#include "engine_api/swarm/log_lines.hpp"

namespace dockherd::agent {

namespace {

using docker_client::Output;

std::int64_t time_of_line(std::string_view line) {
  const WallTime time = docker_client::parse_docker_time(halves_of(line, ' ').first);
  return std::chrono::nanoseconds(time.time_since_epoch()).count();
}

}  // namespace

void LogTail::take(std::string_view arrived) {
  // A frame begins with the number of its stream, and a terminal's line with a time.
  if (!has_terminal_ && !arrived.empty()) has_terminal_ = arrived.front() >= '0';
  while (has_terminal() && !arrived.empty()) {
    const std::size_t length = std::min(arrived.find('\n'), arrived.size() - 1) + 1;
    if (line_.size() < piece_bytes) line_ += arrived.substr(0, length);
    if (arrived[length - 1] == '\n') end_line(Output::output);
    arrived.remove_prefix(length);
  }
  while (const auto piece = frames_.next(arrived)) {
    if (line_.size() < piece_bytes) line_ += piece->bytes;
    if (!frames_.open()) end_line(piece->of);
  }
}

void LogTail::end_line(Output output) {
  const std::string line = std::exchange(line_, "");
  const std::int64_t nano = time_of_line(line);
  if (output == Output::daemon || nano <= 0) return;
  if (pieces_.empty() || pieces_.back().frames.size() >= piece_bytes) {
    pieces_.emplace_back().first_nano = nano;
    if (pieces_.size() > max_bytes / piece_bytes + 1) pieces_.pop_front();
  }
  LogPiece& piece = pieces_.back();
  piece.frames += engine_api::output_frame(output, line);
  piece.last_nano = std::max(piece.last_nano, nano);
  ++piece.lines;
}

std::deque<LogPiece> LogTail::finish() {
  if (has_terminal() && !line_.empty()) end_line(Output::output);
  return std::move(pieces_);
}

std::string select_lines(std::string_view frames, const LogSelection& selection,
                         std::int64_t skipped) {
  std::string selected;
  docker_client::OutputFrames reader;
  while (const auto line = reader.next(frames)) {
    const std::int64_t nano = time_of_line(line->bytes);
    if (skipped-- <= 0 && nano >= selection.since_nano && nano <= selection.until_nano &&
        (line->of == Output::error ? selection.has_stderr : selection.has_stdout))
      selected += engine_api::output_frame(line->of, line->bytes);
  }
  return selected;
}

}  // namespace dockherd::agent
