// Turns the log of a task's container into that of its service. Pure.
#pragma once

#include <string>
#include <string_view>

#include "docker_client/output_frames.hpp"

namespace dockherd::engine_api {

std::string output_frame(docker_client::Output stream, std::string_view bytes);

/// The contents of whole frames, as a terminal would show them.
std::string without_frames(std::string_view frames);

/// Reads a daemon's frames, each of which is one message that begins with its time.
class LogLines {
 public:
  /// `details` is put before each message, behind its time; empty: nothing.
  LogLines(std::string details, bool keeps_times)
      : details_(std::move(details)), keeps_times_(keeps_times) {}

  /// The frames that are whole now, for the client.
  std::string take(std::string_view arrived);
  /// The time of the last message; empty before the first.
  const std::string& last_time() const { return last_time_; }

 private:
  std::string details_;
  bool keeps_times_;
  docker_client::OutputFrames frames_;
  std::string message_, last_time_;
};

}  // namespace dockherd::engine_api
