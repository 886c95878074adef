// A container that runs dockherd-carrier (programs/volume_sync) on a move's volumes.
#pragma once

#include "agent/runtime/replace/move_record.hpp"
#include "agent/runtime/transfers.hpp"
#include "agent/state/host_daemon.hpp"
#include "docker_client/output_frames.hpp"

namespace dockherd::agent {

/// The bytes of dockherd-carrier.
std::string_view volume_sync_program();
/// A file that has changed within so many seconds is read again; see its Sender.
inline constexpr const char* seconds_until_settled = "30";

/// Gives the host the image of the move's volume sync containers.
asio::awaitable<Result<void>> import_volume_sync(const HostDaemon& host, const MoveRecord& record);
/// Container and image, if they are there.
asio::awaitable<Result<void>> remove_volume_sync(const HostDaemon& host, const MoveRecord& record);

/// Has the host write its containers' own files to its disk, by a volume sync container that is
/// removed again.
asio::awaitable<Result<void>> sync_files(const HostDaemon& host, const MoveRecord& record);

/// Lifecycle: start() once. Its program ends with this object; the container stays.
class VolumeSync {
 public:
  explicit VolumeSync(const HostDaemon& host) : host_(host) {}

  /// `job`: send, receive, count or sync. `host_config`: the moving container's.
  asio::awaitable<Result<void>> start(const MoveRecord& record, std::string job,
                                      std::vector<std::string> volumes, const json& host_config);

  /// For a container that has been created otherwise.
  asio::awaitable<Result<void>> attach_and_start(std::string container);

  asio::awaitable<Result<void>> write(std::string_view bytes);
  /// Waits until a step has ended, and returns its number.
  asio::awaitable<Result<std::uint64_t>> answer();
  /// The same for a step whose number is the length of its output. Returns that output.
  asio::awaitable<Result<std::string>> output();
  /// What the last answer had behind its number.
  const std::string& words() const { return words_; }
  /// Writes the output of one step to the other, counts it in `bytes`, and waits for the other's
  /// answer. After a failure both are closed.
  asio::awaitable<Result<void>> pass_to(VolumeSync& receiver, std::uint64_t& bytes);
  /// From now on a read fails after a long silence, or never.
  void expect_answer(bool expects);
  /// Ends the calls under way.
  void close() { streams_->connection()->close(); }

 private:
  asio::awaitable<Result<void>> read_some();
  asio::awaitable<void> send_to(VolumeSync& receiver, std::uint64_t& bytes, Result<void>& done);
  asio::awaitable<void> receive_from(VolumeSync& sender, Result<void>& done);
  void fail_with(VolumeSync& other, Result<void>& done, const Error& error);
  Error broken() const;

  const HostDaemon& host_;
  std::shared_ptr<http::UpstreamCall> streams_;
  docker_client::OutputFrames frames_;
  std::string output_, said_;  // Read, and not used yet.
  std::optional<std::uint64_t> number_;
  std::string words_;
};

}  // namespace dockherd::agent
