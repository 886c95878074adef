// Deletes jobs and clusters. A record is first marked as deleted, and is removed when every host
// has removed what it had of it.
#pragma once

#include <string>
#include <vector>
#include "agent/controllers/leader.hpp"
#include "agent/controllers/workloads/workload.hpp"

namespace dockherd::agent {

/// Clears the hosts of the workloads that are marked as deleted.
class DeletionController {
 public:
  DeletionController(Herd& herd, Store& store, Leader& leader, ControlLoop& loop);

 private:
  asio::awaitable<Result<void>> clear(RecordTable::Version record);

  Herd& herd_;
  Store& store_;
};

/// Marks a job or a cluster as deleted.
asio::awaitable<Result<void>> begin_deletion(Herd& herd, Store& store, RecordTable::Version record);
/// The same, and waits until the hosts that are there are cleared. Answers {"waits_for": [HOST]}.
asio::awaitable<Result<json>> delete_workload(Herd& herd, Store& store,
                                              RecordTable::Version record);
/// The hosts that may have something of it and are away.
std::vector<std::string> hosts_away(Herd& herd, const Store& store, const Workload& work);

}  // namespace dockherd::agent
