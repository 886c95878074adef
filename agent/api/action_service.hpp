// The actions over the whole herd: finds the hosts concerned, asks them, merges their answers.
// ActionExecutor does what one host can do alone.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "agent/actions/actions.hpp"
#include "agent/actions/herd_client.hpp"
#include "agent/actions/herd_lists.hpp"
#include "agent/actions/list_memory.hpp"
#include "agent/actions/replies.hpp"
#include "agent/api/move_service.hpp"
#include "agent/api/workload_service.hpp"
#include "agent/runtime/action_executor.hpp"
#include "agent/runtime/container_service.hpp"
#include "agent/runtime/creator.hpp"
#include "agent/state/herd.hpp"
#include "agent/state/settings_exchange.hpp"

namespace dockherd::agent {

class ActionService {
 public:
  ActionService(Herd& herd, ActionExecutor& executor, Creator& creator,
                ContainerService& containers, MoveService& moves, WorkloadService& workloads,
                SettingsExchange& settings)
      : herd_(herd),
        executor_(executor),
        creator_(creator),
        containers_(containers),
        moves_(moves),
        workloads_(workloads),
        settings_(settings),
        peers_(herd) {}

  /// `request` is an action as a client sent it. `key` comes from the header Idempotency-Key, and
  /// is used when the action has none. Always answers.
  asio::awaitable<ActionReply> execute(std::string request, trust::Principal caller,
                                       std::string key = {});

  /// Acts on one container of this host's own daemon, named by its id, with the action's own
  /// timeout.
  asio::awaitable<ActionReply> act_here(ContainerAction action) {
    return containers_.act_at(herd_.self(), herd_.settings.hostname, std::move(action));
  }

  MoveService& moves() { return moves_; }

  /// Jobs, clusters, and the herd-wide settings.
  asio::awaitable<ActionReply> serve_workload(WorkloadAction action, trust::Principal caller);

  /// Answers that this host gives without asking others.
  ActionReply whoami(const trust::Principal& caller) const;
  ActionReply list_templates() const;

  /// This host is uncordoned or cordoned. Returns once all peers have confirmed, or at `deadline`.
  asio::awaitable<ActionReply> set_own_schedulable(bool schedulable, TimePoint deadline);

 private:
  asio::awaitable<ActionReply> carry_out(Action action, std::string request,
                                         trust::Principal caller, std::string key);
  asio::awaitable<ActionReply> list(ListAction action);
  asio::awaitable<std::vector<NodeAnswer>> whole_lists(TimePoint deadline);
  asio::awaitable<ActionReply> list_nodes(trust::Principal caller);
  asio::awaitable<ActionReply> set_schedulable(CordonAction action);
  ActionReply forget(const ForgetAction& action);

  SharedNames shared_names(const trust::Principal& caller) const;

  Herd& herd_;
  ActionExecutor& executor_;
  Creator& creator_;
  ContainerService& containers_;
  MoveService& moves_;
  WorkloadService& workloads_;
  SettingsExchange& settings_;
  HerdClient peers_;
  ListMemory lists_;
};

}  // namespace dockherd::agent
