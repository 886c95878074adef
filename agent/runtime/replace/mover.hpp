// Moves and updates this host's containers: which goes where and when, and what became of each.
#pragma once

#include <list>
#include <memory>

#include "agent/runtime/action_executor.hpp"
#include "agent/runtime/replace/move_ending.hpp"
#include "agent/runtime/replace/move_hosts.hpp"
#include "agent/runtime/replace/move_plan.hpp"
#include "agent/runtime/replace/move_status.hpp"
#include "agent/runtime/replace/plan_reader.hpp"

namespace dockherd::agent {

/// Lifecycle: its work runs in herd.tasks.
class Mover {
 public:
  Mover(Herd& herd, const Daemons& daemons, LocalStore& local, ActionExecutor& executor,
        HostChooser& chooser, QuotaArbiter& quotas, const ImageMemory& images,
        StandbyPort& standbys, ClientDrain& drain, PlanReader::RuleRefresher refresh_rules)
      : herd_(herd),
        daemons_(daemons),
        executor_(executor),
        quotas_(quotas),
        standbys_(standbys),
        drain_(drain),
        plans_(herd, daemons, executor.images(), images, std::move(refresh_rules)),
        hosts_(herd, daemons, chooser),
        local_(local) {}

  /// Finishes or rolls back the moves that a previous agent has left.
  void start();

  /// A move of one of this host's containers, to be filled in and passed to begin().
  MoveStatus new_move(const std::string& id, std::string owner) const;
  /// Returns their rows. A container that is already moving continues that move.
  json begin(std::vector<MoveStatus> requests);
  /// The same as a dry run; see preview_moves().
  asio::awaitable<json> preview(std::vector<MoveStatus> requests, std::int64_t enough) const;
  const MoveHosts& hosts() const { return hosts_; }
  /// The latest of each container, oldest first.
  std::vector<MoveStatus> list() const;
  /// Whether the container waits or moves; without an id, whether any does.
  bool is_busy(std::string_view id = {}) const;
  /// Whether is_busy() knows of the moves that a previous agent has left.
  bool has_recovered() const { return has_recovered_; }

  /// Cancels the moves that have not started.
  void cancel_waiting();
  /// Stops no more containers, and waits for the moves that have stopped or started one.
  asio::awaitable<void> wind_down(TimePoint deadline);

 private:
  struct Move : MoveStatus {
    explicit Move(MoveStatus status) : MoveStatus(std::move(status)) {}

    std::string stopped_image;  ///< No other container of this image is stopped meanwhile.
    std::string arriving_name;  ///< Set until the new host's container list shows it.
    bool is_handed_over = false;
    std::vector<std::shared_ptr<Move>> companions;  ///< They succeed or fail with it.
    bool is_companion = false;
  };

  void begin_next();
  asio::awaitable<void> recover();
  asio::awaitable<void> run(std::shared_ptr<Move> move);
  asio::awaitable<Result<void>> carry_out(std::shared_ptr<Move> move);
  asio::awaitable<Result<std::shared_ptr<void>>> wait_for_quota(Move& move);
  asio::awaitable<Result<void>> wait_for_last_move(Move& move);
  asio::awaitable<Result<void>> fetch_image(Move& move);
  asio::awaitable<Result<std::vector<MovePlan>>> plan_when_its_turn(Move& move);
  Result<void> gather(Move& move, const std::vector<MovePlan>& plans);
  void add_companion(Move& move, MoveStatus companion);
  asio::awaitable<bool> try_host(std::shared_ptr<Move> move, const std::vector<MovePlan>& plans,
                                 engine_api::HerdNode host);
  asio::awaitable<Result<void>> carry_volume(std::shared_ptr<Move> move);
  asio::awaitable<Result<void>> carry_served_volume(Move& move);
  asio::awaitable<bool> end_try(std::shared_ptr<Move> move, MoveRecord record, Result<void> done,
                                bool is_refused);
  asio::awaitable<void> resume(std::shared_ptr<Move> move, MoveRecord record);
  asio::awaitable<void> end_later(std::shared_ptr<Move> move, MoveRecord record);
  void note(Move& move, const MoveOutcome& outcome);

  Herd& herd_;
  const Daemons& daemons_;
  ActionExecutor& executor_;
  QuotaArbiter& quotas_;
  StandbyPort& standbys_;
  ClientDrain& drain_;
  PlanReader plans_;
  MoveHosts hosts_;
  LocalStore& local_;
  std::list<std::shared_ptr<Move>> moves_;
  bool has_recovered_ = false;
  bool winds_down_ = false;
};

}  // namespace dockherd::agent
