// Moves this host's containers to others: which goes where and when, and what became of each.
#pragma once

#include <list>
#include <map>
#include <memory>
#include "agent/moving/container_move.hpp"
#include "agent/moving/move_ending.hpp"
#include "agent/state/herd.hpp"
#include "engine_api/containers/host_finder.hpp"

namespace dockherd::agent {

/// Lifecycle: its work runs in herd.tasks. One thread only.
class Mover {
 public:
  Mover(Herd& herd, engine_api::ApiContext& context, engine_api::HostFinder& hosts)
      : herd_(herd), context_(context), hosts_(hosts) {}

  /// Ends the moves that an earlier run of this agent has left.
  void start();

  /// Each returns a list with a row for each container (docs/moving.md).
  json begin(const std::vector<std::string>& containers, const MoveOptions& options);
  asio::awaitable<json> preview(std::vector<std::string> containers, MoveOptions options);
  json list() const;

  /// Gives up the moves that have not begun.
  void cancel_waiting();

 private:
  enum class State { planned, waiting, moving, undecided, moved, failed };
  struct Move {
    std::string id, name, to;
    MoveOptions options;
    State state = State::waiting;
    MoveProgress progress;
    std::string stops_because, error, remark;
    std::string stopped_service;  ///< No other copy of it is stopped meanwhile.
    bool is_arriving = false;     ///< It is not among the new host's containers yet.

    bool has_ended() const { return state == State::moved || state == State::failed; }
  };
  using Loads = std::map<std::string, std::size_t>;  // Containers on their way, by hostname.

  std::shared_ptr<Move> make_move(const std::string& id, const MoveOptions& options) const;
  json row_of(const Move& move) const;
  void begin_next();
  asio::awaitable<void> recover();
  asio::awaitable<void> run(std::shared_ptr<Move> move);
  asio::awaitable<Result<std::vector<engine_api::HerdNode>>> fitting_hosts(const MovePlan& plan,
                                                                           std::string named,
                                                                           const Loads* planned);
  asio::awaitable<void> wait_for_other_copies(Move& move, const MovePlan& plan);
  asio::awaitable<bool> try_host(std::shared_ptr<Move> move, const MovePlan& plan,
                                 engine_api::HerdNode host);
  asio::awaitable<void> resume(std::shared_ptr<Move> move, MoveRecord record);
  asio::awaitable<void> end_later(std::shared_ptr<Move> move, MoveRecord record);
  void note(Move& move, const MoveOutcome& outcome);

  Herd& herd_;
  engine_api::ApiContext& context_;
  engine_api::HostFinder& hosts_;
  std::list<std::shared_ptr<Move>> moves_;  // The latest of each container, oldest first.
  bool has_recovered_ = false;
};

}  // namespace dockherd::agent
