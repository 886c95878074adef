#include "engine_api/swarm/log_lines.hpp"

#include "base/split.hpp"

namespace dockherd::engine_api {

std::string output_frame(docker_client::Output stream, std::string_view bytes) {
  std::string frame(4, '\0');
  frame.front() = static_cast<char>(stream);
  for (const int shift : {24, 16, 8, 0}) frame += static_cast<char>(bytes.size() >> shift);
  return frame.append(bytes);
}

std::string without_frames(std::string_view frames) {
  std::string text;
  docker_client::OutputFrames reader;
  while (const auto piece = reader.next(frames)) text += piece->bytes;
  return text;
}

std::string LogLines::take(std::string_view arrived) {
  std::string frames;
  while (const auto piece = frames_.next(arrived)) {
    message_ += piece->bytes;
    if (frames_.open()) continue;
    if (piece->of != docker_client::Output::daemon) {
      const auto [time, text] = halves_of(message_, ' ');
      last_time_ = time;
      message_ = (keeps_times_ ? last_time_ + " " : "") + (details_.empty() ? "" : details_ + " ") +
                 std::string(text);
    }
    frames += output_frame(piece->of, message_);
    message_.clear();
  }
  return frames;
}

}  // namespace dockherd::engine_api
