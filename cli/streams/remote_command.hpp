// Runs a program without input in a container of any host. Several can run at the same time.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "cli/streams/exec_calls.hpp"
#include "docker_client/output_frames.hpp"

namespace dockherd::cli {

/// One exec, from its making to its exit code.
/// Lifecycle: step() after each HerdClient::turn(), until there is an outcome().
class RemoteCommand {
 public:
  using OnOutput = std::function<void(docker_client::Output, std::string_view)>;

  /// `order` has neither input nor terminal.
  RemoteCommand(HerdClient& herd, const std::string& container, ExecOrder order,
                OnOutput on_output);
  RemoteCommand(const RemoteCommand&) = delete;
  RemoteCommand& operator=(const RemoteCommand&) = delete;

  void step();

  /// Its exit code, or why there is none.
  const std::optional<Result<int>>& outcome() const { return outcome_; }

 private:
  void take(const Result<HerdReply>& reply);
  void start(const std::string& exec);

  HerdClient& herd_;
  const ExecOrder order_;
  OnOutput on_output_;
  docker_client::OutputFrames frames_;
  std::string exec_;
  std::unique_ptr<HerdTransfer> transfer_;
  std::optional<ExecEnd> end_;  ///< Once its output has ended.
  std::optional<Result<int>> outcome_;
};

}  // namespace dockherd::cli
