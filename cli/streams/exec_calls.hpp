// The API calls of Docker's exec, which starts another program in a running container. Pure.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "cli/herd/herd_client.hpp"

namespace dockherd::cli {

struct ExecOrder {
  std::vector<std::string> command;
  std::vector<std::string> environment;  ///< "K=V"
  std::string user;                      ///< Empty: the container's.
  std::string directory;                 ///< The same.
  bool input = false;                    ///< The program reads our input.
  bool terminal = false;
};

/// `container` as people name it. Answered with an id: see id_of_exec().
HerdRequest make_exec_request(const std::string& container, const ExecOrder& order);
/// Answered with the program's output: in frames where it has no terminal.
HerdRequest start_exec_request(const std::string& exec, const ExecOrder& order);
/// `path` is that of an exec or a container.
HerdRequest resize_request(const std::string& path, int rows, int columns);
HerdRequest inspect_exec_request(const std::string& exec);

/// The id from the reply to make_exec_request(). Fails with the error when that was refused.
Result<std::string> id_of_exec(const Result<HerdReply>& reply);
/// The program's exit code; nothing while it runs, or when the reply does not say.
std::optional<int> exit_code_in(const Result<HerdReply>& reply);

inline Error cut_output() {
  return {errc::peer_lost,
          "the connection to the program was lost, so its output is not complete and how it ended "
          "is not known"};
}

/// Finds out the exit code of a program whose output has ended.
class ExecEnd {
 public:
  using Clock = std::chrono::steady_clock;
  explicit ExecEnd(Clock::time_point now) : output_ended_(now) {}

  /// `reply` to inspect_exec_request(). Returns the exit code, or why it is not known; nothing when
  /// the caller must ask again.
  std::optional<Result<int>> check(const Result<HerdReply>& reply, Clock::time_point now);

 private:
  Clock::time_point output_ended_;
  bool host_was_away_ = false;  ///< So the output did not end by itself, whatever the exit code is.
  bool ran_on_ = false;         ///< Without output. A program may close its outputs.
};

}  // namespace dockherd::cli
