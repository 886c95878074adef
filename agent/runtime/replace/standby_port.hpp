// Port: what a move needs of standby copies (agent/controllers/standby). All calls do nothing for
// volumes that have no record.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <set>
#include <string>
#include <vector>

#include "agent/runtime/replace/move_record.hpp"
#include "agent/runtime/replace/move_status.hpp"

namespace dockherd::agent {

class StandbyPort {
 public:
  virtual ~StandbyPort() = default;

  /// The hosts that have a copy of all these volumes.
  virtual std::set<std::string> hosts_with_copy(const std::vector<std::string>& volumes) const = 0;

  /// Before anything is copied, so that nothing fails over meanwhile. Returns whether the new host
  /// has a copy, which the next two calls then use.
  virtual asio::awaitable<Result<bool>> begin_move(const MoveRecord& record) = 0;
  virtual asio::awaitable<Result<void>> update_copy(const MoveRecord& record,
                                                    MoveProgress& progress) = 0;
  /// Puts the copy into the new host's empty volumes.
  virtual asio::awaitable<Result<void>> use_copy(const MoveRecord& record) = 0;
  /// Before the old volumes are emptied. It can be repeated.
  virtual asio::awaitable<Result<void>> finish_move(const MoveRecord& record) = 0;

  /// Moves a volume that one of the herd's own containers serves, as a cluster's shared files.
  virtual asio::awaitable<Result<void>> switch_over(std::string volume, std::string to,
                                                    MoveProgress& progress) = 0;
};

}  // namespace dockherd::agent
