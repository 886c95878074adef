// Makes a container's successor on another host, until it runs there. move_ending does the rest,
// also after a failure.
#pragma once

#include "agent/moving/host_daemon.hpp"
#include "agent/moving/move_plan.hpp"
#include "agent/moving/move_record.hpp"

namespace dockherd::agent {

struct MoveProgress {
  std::string step;         ///< "copying its volumes".
  std::uint64_t bytes = 0;  ///< Files and volumes, so far.
};

/// Asks the container's daemon for the facts, and plans.
asio::awaitable<Result<MovePlan>> read_plan(const HostDaemon& from, std::string container,
                                            MoveOptions options);
asio::awaitable<Result<FileChanges>> changes_of(const HostDaemon& from, const json& inspection);

/// Lifecycle: prepare(), then hand_over(), each once. The arguments outlive it. One thread only.
class ContainerMove {
 public:
  ContainerMove(const HostDaemon& from, const HostDaemon& to, const MovePlan& plan,
                const MoveRecord& record, MoveProgress& progress)
      : from_(from),
        to_(to),
        plan_(plan),
        record_(record),
        progress_(progress),
        context_(from.context()) {}

  /// All that leaves the old container alone. After a failure another host may be tried.
  asio::awaitable<Result<void>> prepare();
  asio::awaitable<Result<void>> hand_over();

 private:
  asio::awaitable<Result<void>> bring_image();
  asio::awaitable<Result<void>> send_image();
  asio::awaitable<Result<void>> create_successor(bool with_volumes);
  asio::awaitable<Result<void>> copy_files();
  asio::awaitable<Result<void>> stop_and_copy();
  asio::awaitable<Result<void>> start_successor();

  const HostDaemon& from_;
  const HostDaemon& to_;
  const MovePlan& plan_;
  const MoveRecord& record_;
  MoveProgress& progress_;
  engine_api::ApiContext& context_;
  std::string image_;      // As the new host knows it.
  std::string successor_;  // Its id.
};

/// The body of POST /containers/ID/update.
json restarting_by(json policy);
json never_restarting();

}  // namespace dockherd::agent
