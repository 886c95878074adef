// Runs a program in one container with our input, and with our terminal if it wants one.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "cli/herd/hijacked_connection.hpp"
#include "cli/streams/exec_calls.hpp"
#include "cli/streams/raw_terminal.hpp"
#include "docker_client/output_frames.hpp"

namespace dockherd::cli {

/// Passes input and output on until the program has ended.
/// Lifecycle: run() or start() once.
class Console {
 public:
  Console(HerdClient& herd, ExecOrder order) : herd_(herd), order_(std::move(order)) {}

  /// Returns the program's exit code. Fails when the program could not be started, or when its exit
  /// code is not known.
  Result<int> run(const std::string& container);
  /// The same for the main program of a container that has been created, but not started.
  Result<int> start(const std::string& container);

 private:
  using Clock = std::chrono::steady_clock;

  Result<void> pass_all();
  void pass();
  void show(std::string_view arrived);
  void follow_window();
  /// If `quiet`, waits until there is something to do. Returns whether there is input.
  bool wait(bool quiet) const;
  void take_input();
  void send_input();
  Result<int> exit_code();

  HerdClient& herd_;
  const ExecOrder order_;
  std::string exec_;
  std::string resized_;  // The path of the exec or the container.
  HijackedConnection connection_;
  docker_client::OutputFrames frames_;
  docker_client::TerminalOutput terminal_;
  std::string unsent_;
  bool input_ended_ = false;
  bool end_told_ = false;
  std::optional<WindowSize> told_size_;
  Clock::time_point tells_size_at_;
  int refused_sizes_ = 0;
};

}  // namespace dockherd::cli
