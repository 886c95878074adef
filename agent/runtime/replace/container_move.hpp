// Creates a container's successor on another host or beside it, until it runs. move_ending does the
// rest, also after a failure.
#pragma once

#include <vector>

#include "agent/runtime/action_executor.hpp"
#include "agent/runtime/client_drain.hpp"
#include "agent/runtime/replace/volume_copy.hpp"

namespace dockherd::agent {

/// A container without a health check counts as started when it still runs after this.
inline constexpr std::chrono::seconds runs_for{2};

/// Lifecycle: call the methods in their order here. The arguments outlive it.
class ContainerMove {
 public:
  ContainerMove(Herd& herd, ActionExecutor& executor, const HostDaemon& from, const HostDaemon& to,
                const MovePlan& plan, const MoveRecord& record, MoveProgress& progress,
                StandbyPort& standbys, ClientDrain& drain)
      : herd_(herd),
        executor_(executor),
        from_(from),
        to_(to),
        plan_(plan),
        record_(record),
        progress_(progress),
        drain_(drain),
        api_(from.api()),
        volumes_(from, to, record, progress, standbys) {}

  /// After a failure another host may be tried.
  asio::awaitable<Result<void>> prepare();
  /// Copies the volumes while the container still runs. Optional.
  asio::awaitable<Result<void>> copy_ahead();
  asio::awaitable<Result<void>> check_unchanged();
  /// The only step that touches the old containers. `group` has the containers that share volumes;
  /// the first one's record lists the volumes.
  static asio::awaitable<Result<void>> hand_over(std::vector<ContainerMove*> group);

 private:
  asio::awaitable<Result<void>> bring_image();
  asio::awaitable<Result<void>> replace_lost_image();
  json successors_body() const;
  asio::awaitable<Result<void>> create_beside();
  asio::awaitable<Result<void>> create_successor(bool with_volumes);
  asio::awaitable<Result<void>> copy_files();
  asio::awaitable<Result<void>> hand_over_running();
  asio::awaitable<Result<void>> stop();
  asio::awaitable<Result<void>> check_still_stopped();
  asio::awaitable<Result<void>> leave();
  asio::awaitable<Result<void>> take_name();
  asio::awaitable<Result<void>> start_successor();
  asio::awaitable<Result<void>> wait_until_ready();

  Herd& herd_;
  ActionExecutor& executor_;
  const HostDaemon& from_;
  const HostDaemon& to_;
  const MovePlan& plan_;
  const MoveRecord& record_;
  MoveProgress& progress_;
  ClientDrain& drain_;
  engine_api::ApiContext& api_;
  VolumeCopy volumes_;
  std::optional<TimePoint> stopped_;
  TimePoint started_{};
  json last_start_;              // The old container's StartedAt, read after its stop.
  bool has_lost_image_ = false;  // The old host's daemon has it no more.
  std::string platform_;         // Of an image that is not for the host's architecture.
  std::string image_;            // As the new host knows it.
  std::string successor_;        // Its id.
};

/// The body of POST /containers/ID/update.
json restarting_by(json policy);
json never_restarting();

}  // namespace dockherd::agent
