// Finishes a move or rolls it back, according to its record. Every step may be repeated, also by an
// agent that has restarted.
#pragma once

#include "agent/runtime/client_drain.hpp"
#include "agent/runtime/replace/move_record.hpp"
#include "agent/runtime/replace/standby_port.hpp"
#include "agent/state/host_daemon.hpp"

namespace dockherd::agent {

struct MoveOutcome {
  MoveEnding ending = MoveEnding::wait;
  bool is_over = false;  ///< Nothing is left to do, and the record is gone. Else try again later.
  std::string remark;    ///< What it waits for, or what was kept.
};

/// `has_failed`: see ending_of(). `record` is kept up to date, and outlives the call.
asio::awaitable<MoveOutcome> end_move(Herd& herd, const Daemons& daemons, LocalStore& local,
                                      StandbyPort& standbys, ClientDrain& drain, MoveRecord& record,
                                      bool has_failed);

}  // namespace dockherd::agent
