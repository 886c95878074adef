// The actions about hosts: lists of what they have, cordon and forget. Finds the hosts concerned,
// asks them, and merges their answers.
#pragma once

#include "agent/actions/herd_client.hpp"
#include "agent/actions/herd_lists.hpp"
#include "agent/actions/list_memory.hpp"
#include "agent/api/move_service.hpp"
#include "agent/problems/machine_watcher.hpp"
#include "agent/runtime/action_executor.hpp"
#include "agent/store/store.hpp"

namespace dockherd::agent {

class HostService {
 public:
  HostService(Herd& herd, const Store& store, ActionExecutor& executor, MoveService& moves,
              const MachineWatcher& machine)
      : herd_(herd),
        store_(store),
        executor_(executor),
        moves_(moves),
        machine_(machine),
        peers_(herd) {}

  asio::awaitable<ActionReply> list(ListAction action);
  asio::awaitable<ActionReply> list_nodes(trust::Principal caller);
  /// This host's row in that list.
  ActionReply node_info() const;
  asio::awaitable<ActionReply> set_schedulable(CordonAction action);
  /// This host is uncordoned or cordoned. Returns once all peers have confirmed, or at `deadline`.
  asio::awaitable<ActionReply> set_own_schedulable(bool schedulable, TimePoint deadline);
  ActionReply forget(const ForgetAction& action);

 private:
  asio::awaitable<std::vector<NodeAnswer>> whole_lists(TimePoint deadline);
  SharedNames shared_names(const trust::Principal& caller) const;

  Herd& herd_;
  const Store& store_;
  ActionExecutor& executor_;
  MoveService& moves_;
  const MachineWatcher& machine_;
  HerdClient peers_;
  ListMemory lists_;
};

}  // namespace dockherd::agent
